package dev.regent.agent.engine.postgres.side;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.linux.files.OpenFile;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A PostgreSQL server beside the live one. It ends with the platform thread that started it. */
public final class SideServer {
  private static final Waits.Pace STARTING =
      new Waits.Pace(Duration.ofMillis(20), Duration.ofMinutes(5));
  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);
  private static final int LOG_TAIL_BYTES = 16_384;

  private final ServerContext server;
  private Optional<Process> postmaster = Optional.empty();
  private long logStart;

  public SideServer(ServerContext server) {
    this.server = server;
  }

  /** Returns the preferred port if it is free. If it is taken or is 0, returns any free port. */
  public static int freePort(int preferred) throws IOException {
    try (ServerSocket probe = new ServerSocket(preferred)) {
      return probe.getLocalPort();
    } catch (IOException taken) {
      if (preferred == 0) {
        throw taken;
      }
      return freePort(0);
    }
  }

  /** Starts the server without waiting for it. The isolation's settings override {@code others}. */
  public void start(Isolation isolation, Map<String, String> others) throws IOException {
    Layout layout = server.layout();
    kill(server.files(), layout.data());
    server.files().deleteUnsynced(layout.postmasterPid());
    server.files().deleteUnsynced(layout.socketLock(server.settings().endpoint().port()));
    Map<String, String> settings = new LinkedHashMap<>(others);
    settings.putAll(isolation.settings(Versions.of(layout), layout.run()));
    // Set the log's language and level, because lastErrors searches the log for errors.
    settings.put("lc_messages", "C");
    settings.put("log_min_messages", "warning");
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=QUIT"));
    command.add(server.settings().program("postgres"));
    command.addAll(RegentSettings.arguments(layout));
    settings.forEach((key, value) -> command.addAll(List.of("-c", key + "=" + value)));
    server.files().keepFromOthers(log());
    try (OpenFile output = server.files().openForOutput(log())) {
      logStart = server.files().size(log());
      Process started = server.helpers().builder(command).redirectOutput(output.asOutput()).start();
      postmaster = Optional.of(started);
      started.getOutputStream().close();
      Processes.exposeToOomKiller(started.pid());
    }
  }

  public boolean isRunning() {
    return postmaster.filter(Process::isAlive).isPresent();
  }

  /** Returns whether the server accepts connections. */
  public boolean isReady() {
    return isRunning() && server.processes().readyPostmaster().isPresent();
  }

  /** Waits while the start makes progress, and returns whether the server accepts connections. */
  public boolean awaitReady() throws JobFailed, IOException {
    return server
            .waits()
            .whileAdvancing(
                () -> !isRunning() || isReady(),
                () -> server.processes().recoveryWork().orElse(0L),
                STARTING)
        && isRunning();
  }

  /** Returns a connection through the socket, which only PostgreSQL's user can reach. */
  public PlainSql sql(String role) throws IOException {
    return new PlainSql(
        server.settings().binDirectory(),
        server.settings().byHand(),
        server.layout().run().toString(),
        server.settings().endpoint().port(),
        role);
  }

  /** Shuts the server down cleanly, and returns whether it has stopped within the limit. */
  public boolean stop(Duration limit) throws JobFailed, IOException {
    boolean hasStopped = FastShutdown.stop(server, limit);
    if (hasStopped) {
      postmaster = Optional.empty();
    }
    return hasStopped;
  }

  /**
   * Kills the processes that have this working directory, including those that an earlier daemon
   * started.
   */
  public static void kill(PostgresFiles files, Path directory) throws IOException {
    List<Long> left =
        files.account().killAll(directory, Killer.Manner.QUIT_THEN_KILL, KILL_LIMIT).left();
    if (!left.isEmpty()) {
      throw new IOException("the processes %s in %s cannot be killed".formatted(left, directory));
    }
  }

  public Path log() {
    return server.settings().logFile();
  }

  /** Returns what the log says about why the server has exited since its last start. */
  public String lastErrors() throws IOException {
    // Include the line break that precedes this start's output. Without it, readTail would take the
    // first log entry to be cut off, and leave it out.
    long written = server.files().size(log()) - logStart + 1;
    return server
        .files()
        .readTail(log(), Math.clamp(written, 0, LOG_TAIL_BYTES))
        // pgBackRest puts the cause of an error on the next line.
        .replaceAll(":\n +", ": ")
        .lines()
        .filter(line -> line.matches(".*(FATAL|PANIC|ERROR): .*|.*last completed transaction.*"))
        .filter(line -> !line.contains("the database system is"))
        .map(line -> line.replaceFirst(".*?(FATAL|PANIC|ERROR|LOG): +", ""))
        .distinct()
        .collect(Collectors.joining("; "));
  }
}
