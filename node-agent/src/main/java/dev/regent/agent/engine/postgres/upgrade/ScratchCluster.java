package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.side.Isolation;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A temporary database cluster in an upgrade's working directory ({@link Workspace}). Its server
 * has no TCP port, runs no background worker, archives nothing, and shares no file with the live
 * server.
 */
record ScratchCluster(Workspace space, Path directory, Path binaries, int major) {
  private static final Duration LIMIT = Duration.ofDays(1);
  private static final int FIRST_WITH_CHECKSUMS = 18;

  /** Creates the cluster, and returns its system identifier. */
  SystemId create(ClusterTraits traits) throws JobFailed, IOException {
    List<String> options =
        new ArrayList<>(List.of("--pgdata=" + directory, "--no-sync", "--auth=trust"));
    options.add("--username=" + traits.superuser());
    options.add("--encoding=" + traits.encoding());
    options.add("--lc-collate=" + traits.collate());
    options.add("--lc-ctype=" + traits.ctype());
    options.add("--wal-segsize=" + (traits.segmentBytes() >> 20));
    if (traits.checksums()) {
      options.add("--data-checksums");
    } else if (major >= FIRST_WITH_CHECKSUMS) {
      options.add("--no-data-checksums");
    }
    run("initdb", options, LIMIT);
    configure(traits);
    return ControlFile.systemIdOf(space.server().files(), directory)
        .orElseThrow(() -> new IOException("initdb left no control file in " + directory));
  }

  /**
   * Replaces the configuration. It turns fsync off, because Regent itself syncs the files that it
   * keeps.
   */
  void configure(ClusterTraits traits) throws IOException {
    Map<String, String> settings = new TreeMap<>(traits.settings());
    settings.putAll(Isolation.REHEARSAL.settings(major, space.run()));
    settings.put("fsync", "off");
    settings.put("jit", "off");
    settings.put("restart_after_crash", "off");
    // The upgraded data directory gets its control file from such a cluster. pg_rewind requires
    // this setting, and reads it from that file.
    settings.put("wal_log_hints", "on");
    if (ClusterTraits.needsTwiceTheLocks(space.server(), major)) {
      settings.put("max_locks_per_transaction", Long.toString(2 * traits.locks()));
    }
    StringBuilder text = new StringBuilder();
    settings.forEach((name, value) -> text.append(name + " = " + Quote.setting(value) + "\n"));
    PostgresFiles files = space.server().files();
    files.replaceIfDifferent(directory.resolve("postgresql.conf"), text.toString());
    files.replaceIfDifferent(directory.resolve("pg_hba.conf"), "local all all trust\n");
  }

  /** Runs {@code pg_ctl start} or {@code stop}, and waits for the server. */
  void control(String action) throws JobFailed, IOException {
    Path log = space.root().resolve("server.log");
    try {
      run(
          "pg_ctl",
          List.of(
              action, "--pgdata=" + directory, "--log=" + log, "--timeout=" + LIMIT.toSeconds()),
          LIMIT);
    } catch (JobFailed failed) {
      String tail = space.server().files().readTail(log, 1000);
      throw MajorUpgrade.failed(
          "a temporary server of PostgreSQL %d did not %s: %s%s"
              .formatted(
                  major,
                  action,
                  PgUpgradeFailure.firstError(tail).orElse(failed.getMessage() + "; " + tail),
                  tail.matches("(?s).*(could not access file|library).*")
                      ? "; install the library for that version, or change shared_preload_libraries"
                      : ""));
    }
  }

  /**
   * Runs psql as the superuser. Regent normally gives psql its own session settings through
   * PGOPTIONS. If {@code settings} is not empty, it is passed in the connection string, and psql
   * then ignores PGOPTIONS.
   */
  String psql(ClusterTraits traits, Map<String, String> settings, List<String> arguments)
      throws JobFailed, IOException {
    StringBuilder options = new StringBuilder();
    settings.forEach((name, value) ->
        options.append(" -c " + name + "=" + value.replaceAll("[\\s\\\\]", "\\\\$0")));
    List<String> all =
        new ArrayList<>(
            List.of("-XAtq", "--host=" + space.run(), "--username=" + traits.superuser()));
    all.add(
        "--dbname=dbname=postgres"
            + (settings.isEmpty() ? "" : " options=" + Quote.conninfo(options.toString())));
    all.addAll(arguments);
    return run("psql", all, LIMIT);
  }

  /** Runs one of the cluster's programs in the workspace, and returns its output. */
  String run(String program, List<String> arguments, Duration limit) throws JobFailed, IOException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "--chdir=" + space.root(), binaries.resolve(program).toString()));
    command.addAll(arguments);
    return space.server().helpers().runBeside(Tool.other(program), command, "", limit);
  }
}
