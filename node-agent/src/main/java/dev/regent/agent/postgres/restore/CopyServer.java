package dev.regent.agent.postgres.restore;

import dev.regent.agent.os.OpenFile;
import dev.regent.agent.postgres.hba.HbaText;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.layout.RolePasswords;
import dev.regent.agent.postgres.layout.Versions;
import dev.regent.agent.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.postgres.server.ConfigFiles;
import dev.regent.agent.postgres.server.FastShutdown;
import dev.regent.agent.postgres.server.RegentSettings;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.PlainSql;
import dev.regent.agent.process.Processes;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The PostgreSQL server of a restored copy. It archives nothing, runs no subscription, and exits
 * instead of becoming writable unless Regent has allowed that (B1). It ends with the thread that
 * started it.
 */
final class CopyServer {
  private static final Duration STOP_LIMIT = Duration.ofHours(1);
  private static final int LOG_TAIL_BYTES = 16_384;
  private static final int STATUS_LINE = 7;

  private final ServerContext server;
  private final String restoreCommand;
  private Optional<Process> postmaster = Optional.empty();
  private Optional<PlainSql> sql = Optional.empty();
  private Map<String, String> minimums = Map.of();

  CopyServer(ServerContext server, String restoreCommand) {
    this.server = server;
    this.restoreCommand = restoreCommand;
  }

  /**
   * Starts the server in recovery, closed to clients. Without a target, it is a standby that does
   * not use the archive.
   */
  void start(Optional<StopPoint> target, TimelineId timeline) throws JobFailed, IOException {
    Layout layout = server.layout();
    // Without standby mode, a recovery that misses its target fails instead of waiting.
    boolean waits = target.isEmpty();
    server.files().delete(layout.standbySignal());
    server.files().delete(Layout.recoverySignal(layout.data()));
    server.files().write(waits ? layout.standbySignal() : Layout.recoverySignal(layout.data()), "");
    for (Path stale : List.of(promotionPermit(), layout.postmasterPid(), socketLock(), log())) {
      server.files().deleteUnsynced(stale);
    }
    server.config().writeForStart(Versions.of(layout), new ConfigFiles.Dynamic("", "", ""));
    admit("");
    minimums = new RecoveryMinimums(server).raised();
    Map<String, String> settings = isolation();
    settings.putAll(minimums);
    settings.putAll(recovery(target, timeline));
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=QUIT"));
    command.add(server.settings().program("postgres"));
    command.addAll(RegentSettings.arguments(layout));
    settings.forEach((key, value) -> command.addAll(List.of("-c", key + "=" + value)));
    try (OpenFile output = server.files().openForOutput(log())) {
      Process started = server.helpers().builder(command).redirectOutput(output.asOutput()).start();
      postmaster = Optional.of(started);
      sql = Optional.empty();
      started.getOutputStream().close();
      Processes.exposeToOomKiller(started.pid());
    }
  }

  /** The settings that keep the copy from disturbing the live server and its surroundings. */
  private Map<String, String> isolation() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("archive_mode", "off");
    settings.put("archive_cleanup_command", "");
    settings.put("max_logical_replication_workers", "0");
    // Schedulers start when recovery ends, and a hot standby cannot lower max_worker_processes.
    // Older versions of pg_cron have no switch, so it is pointed at a database without jobs.
    settings.put("cron.database_name", "template1");
    settings.put("timescaledb.max_background_workers", "0");
    // The checks of a paused copy read the WAL that it replayed last.
    settings.put("wal_keep_size", "128MB");
    settings.put("shared_buffers", "128MB");
    settings.put("huge_pages", "off");
    settings.put("external_pid_file", "");
    settings.put("unix_socket_directories", server.layout().run().toString());
    settings.put("cluster_name", server.layout().run().getFileName().toString());
    settings.put("logging_collector", "off");
    settings.put("log_destination", "stderr");
    settings.put("log_min_messages", "warning");
    settings.put("lc_messages", "C");
    return settings;
  }

  private Map<String, String> recovery(Optional<StopPoint> target, TimelineId timeline) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("restore_command", target.isPresent() ? restoreCommand : "");
    // pg_wal_replay_resume() at the target promotes. A status above 125 is fatal to the server.
    settings.put(
        "recovery_end_command", "test -e %s || exit 126".formatted(word(promotionPermit())));
    settings.put("recovery_target_timeline", timeline.toString());
    target.ifPresent(stop -> {
      settings.put(stop.setting(), stop.value());
      settings.put("recovery_target_inclusive", stop.isInclusive() ? "on" : "off");
    });
    return settings;
  }

  /** Quotes a path for a command in which PostgreSQL replaces {@code %} sequences. */
  private static String word(Path path) {
    return "'" + path.toString().replace("'", "'\\''").replace("%", "%%") + "'";
  }

  /** While this file exists, the server may end its recovery. */
  Path promotionPermit() {
    return server.layout().run().resolve("may_promote");
  }

  private Path socketLock() {
    return server.layout().socketLock(server.settings().endpoint().port());
  }

  Path log() {
    return server.settings().logFile();
  }

  /**
   * Writes the server's pg_hba.conf. Only PostgreSQL's user can reach the socket, and it is trusted
   * because the passwords in the copy may be old ones.
   */
  void admit(String clients) throws IOException {
    String rules = "local all all trust\n" + HbaText.own(Set.of()) + clients;
    server.files().write(server.layout().hba(), rules);
    server.reloadUnanswered();
  }

  boolean isRunning() {
    return postmaster.filter(Process::isAlive).isPresent();
  }

  /** Returns whether the server accepts connections, which it does once it is consistent. */
  boolean isConsistent() throws IOException {
    return isRunning()
        && server
            .files()
            .read(server.layout().postmasterPid())
            .flatMap(text -> text.lines().skip(STATUS_LINE).findFirst())
            .filter(status -> status.strip().equals("ready"))
            .isPresent();
  }

  /** Returns whether replay has stopped at WAL that needs higher settings than the server has. */
  boolean needsHigherSettings() throws JobFailed, IOException {
    return !new RecoveryMinimums(server).raised().equals(minimums);
  }

  /** Returns a superuser's connection. A backup from before Regent has none of its roles. */
  PlainSql sql() throws IOException {
    if (sql.isEmpty()) {
      String owner = server.helpers().userName();
      sql = Optional.of(firstThatLogsIn(List.of(RolePasswords.SUPERUSER_ROLE, owner, "postgres")));
    }
    return sql.get();
  }

  private PlainSql firstThatLogsIn(List<String> roles) throws IOException {
    PlainSql connection =
        new PlainSql(
            server.settings().binDirectory(),
            server.settings().byHand(),
            server.layout().run().toString(),
            server.settings().endpoint().port(),
            roles.getFirst());
    try {
      var _ = connection.rows("SELECT 1");
      return connection;
    } catch (IOException refused) {
      if (roles.size() == 1 || !String.valueOf(refused.getMessage()).contains("role")) {
        throw refused;
      }
      return firstThatLogsIn(roles.subList(1, roles.size()));
    }
  }

  /** Shuts the server down cleanly, if it runs. */
  void stop() throws JobFailed, IOException {
    if (!FastShutdown.stop(server, STOP_LIMIT)) {
      throw RestoredCopy.failed("the copy did not stop within " + DurationFormat.of(STOP_LIMIT));
    }
    postmaster = Optional.empty();
  }

  /** Returns what the log says about why the server has exited. */
  String lastErrors() throws IOException {
    return server
        .files()
        .readTail(log(), LOG_TAIL_BYTES)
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
