package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files, processes and binaries of one openGauss server. */
record GaussServer(
    PostgresSettings settings, DataDirectory directory, ToolRunner helpers, Waits waits) {
  static final Duration STEP = Duration.ofMillis(10);

  static GaussServer of(PostgresSettings settings, LongSupplier nanos) throws IOException {
    PostgresFiles files = settings.files();
    files.makeDirectory(settings.runDirectory());
    return new GaussServer(
        settings,
        new DataDirectory(settings, Layout.of(settings), files),
        new ToolRunner(settings, files),
        new Waits(nanos));
  }

  Layout layout() {
    return directory.layout();
  }

  Path data() {
    return settings.dataDirectory();
  }

  PostgresFiles files() {
    return directory.files();
  }

  DataProcesses processes() {
    return new DataProcesses(layout());
  }

  boolean runs() {
    return processes().postmaster().isPresent();
  }

  /**
   * Returns a command line with the variables that the openGauss installer puts into the user's
   * profile (getGaussHome in openGauss's source).
   */
  List<String> command(String program, String... arguments) {
    Path home = settings.binDirectory().resolveSibling(".").normalize();
    return Stream.concat(
            Stream.of(
                "env",
                "GAUSSHOME=" + home,
                "LD_LIBRARY_PATH=" + home.resolve("lib"),
                settings.program(program)),
            Stream.of(arguments))
        .toList();
  }

  /**
   * Runs {@code gs_ctl}. Its success proves nothing, because it also exits with 0 after some
   * timeouts and when its lock is busy (do_start and do_switchover in openGauss's source). Every
   * caller must check the server afterwards.
   */
  void control(Path directory, Duration limit, String... arguments) throws JobFailed, IOException {
    List<String> command = new ArrayList<>(command("gs_ctl", arguments));
    command.addAll(List.of("-D", directory.toString()));
    helpers().run(Tool.GS_CTL, command, limit);
  }

  /** Requests a fast shutdown, and returns whether all processes exited within the bound. */
  boolean stop(Duration bound) throws JobFailed, IOException {
    if (runs()) {
      control(data(), bound, "stop", "-m", "fast", "-W");
    }
    return waits.until(() -> processes().left().isEmpty(), STEP, bound);
  }

  /**
   * Returns the role and state as text for the operator. It uses {@code gs_ctl query}, which
   * answers even when SQL does not.
   */
  String query() throws IOException {
    try {
      return helpers()
          .runBeside(
              Tool.GS_QUERY,
              command("gs_ctl", "query", "-D", data().toString()),
              "",
              Duration.ofSeconds(15))
          .lines()
          .map(line -> line.strip().replaceFirst(" *:", ":"))
          .filter(line -> line.matches("(local_role|db_state|detail_information):.*"))
          .limit(3)
          .collect(Collectors.joining(", "));
    } catch (JobFailed silent) {
      return String.valueOf(silent.getMessage());
    }
  }

  /**
   * Writes recovery.conf, so that the next start begins in recovery whichever role its {@code -M}
   * option names (H1). A promotion renames that file (exitArchiveRecovery in openGauss's source).
   */
  void keepInRecovery(Path directory) throws IOException {
    files()
        .writeIfDifferent(
            directory.resolve(ServerKind.OPENGAUSS.recoveryFile()), "standby_mode = 'on'\n");
  }

  void own(Path directory) throws IOException {
    files().write(Layout.owner(directory), settings.database() + "\n");
  }
}
