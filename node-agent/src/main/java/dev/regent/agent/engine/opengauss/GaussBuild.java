package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Creates a data directory beside its final location, and moves it there once it is complete (D1).
 * It copies another server with a full {@code gs_ctl build}, because an incremental build would
 * overwrite data that only a diverged server has.
 */
record GaussBuild(GaussServer server, GaussConfig config, GaussRecovery recovery) {
  private static final Duration LIMIT = Duration.ofDays(2);

  /**
   * The files that belong to one node, and that {@code gs_ctl build} does not copy (IsSkipPath in
   * openGauss's source).
   */
  private static final String OWN_FILES = "{postgresql.conf,server.*,*.pem,*.crl}";

  void bootstrap() throws JobFailed, IOException {
    if (!server.directory().isAbsent()) {
      server.directory().requireOurs();
      return;
    }
    Path side = emptySide();
    Path password = server.layout().run().resolve("first-password");
    server.files().write(password, server.settings().secrets().superuser() + "\n");
    try {
      server
          .helpers()
          .run(
              Tool.INITDB,
              server.command(
                  "gs_initdb",
                  "-D",
                  side.toString(),
                  "--nodename=regent",
                  "--encoding=UTF8",
                  "--pwfile=" + password),
              Duration.ofMinutes(10));
    } finally {
      server.files().delete(password);
    }
    complete(side);
    moveIn(side);
  }

  /**
   * Copies the upstream server. Afterwards the copy is in place and the local server is stopped.
   */
  void copy(Job.Upstream upstream) throws JobFailed, IOException {
    requireNoTablespace(server.data());
    Path side = emptySide();
    takeOwnFiles(
        server.directory().isAbsent() ? server.layout().sibling("kept") : server.data(), side);
    complete(side);
    config.write(side, upstream.node()::equals, SyncRule.BLOCK);
    // gs_ctl build uses the same replication slot on the upstream as the local server, so the local
    // server must not be running.
    recovery.kill();
    server.control(
        side,
        LIMIT,
        "build",
        "-b",
        "full",
        "-M",
        "standby",
        "-q",
        "-T",
        upstream.timeline().toString());
    if (server.files().exists(side.resolve("build_completed.start"))
        || !ControlFile.systemIdOf(server.files(), side).equals(Optional.of(upstream.systemId()))) {
      throw JobFailed.retry(
          ProblemCode.GS_CTL_FAILED,
          "gs_ctl build reported success, but %s is not a complete copy of %s"
              .formatted(side, upstream.node()));
    }
    requireNoTablespace(side);
    server.directory().markNotIntact("copied");
    moveIn(side);
  }

  private Path emptySide() throws JobFailed, IOException {
    server.directory().requirePlace();
    Path side = server.layout().sibling("new");
    server.files().deleteTree(side);
    server.files().makeDirectory(side);
    return side;
  }

  private void takeOwnFiles(Path old, Path side) throws IOException {
    if (server.files().isDirectory(old)) {
      PathMatcher own = old.getFileSystem().getPathMatcher("glob:" + OWN_FILES);
      for (Path file : server.files().list(old)) {
        if (own.matches(file.getFileName())) {
          server.files().write(side.resolve(file.getFileName()), server.files().readBytes(file));
        }
      }
    }
  }

  /**
   * Adds the settings that replication needs and the node's own settings to {@code
   * postgresql.conf}, unless the file already has them.
   */
  private void complete(Path side) throws IOException {
    GaussFile file =
        GaussFile.read(server.files(), side.resolve(GaussFile.NAME))
            .without("data_directory"::equals);
    Map<String, String> missing =
        new TreeMap<>(
            Map.of(
                "wal_level",
                "hot_standby",
                "port",
                Integer.toString(server.settings().endpoint().port())));
    missing.putAll(server.settings().extraSettings());
    missing.keySet().removeAll(file.values().keySet());
    server.files().write(side.resolve(GaussFile.NAME), file.with(missing).bytes());
  }

  private void moveIn(Path side) throws IOException {
    server.keepInRecovery(side);
    server.own(side);
    if (!server.directory().isAbsent()) {
      server.directory().putAside();
    }
    server.directory().replaceAbsent(side);
  }

  /**
   * Refuses a server that has tablespaces, because a build beside the data directory would write
   * into the existing tablespace directories.
   */
  private void requireNoTablespace(Path directory) throws JobFailed, IOException {
    if (!server.files().holdsNothing(directory.resolve("pg_tblspc"))) {
      throw JobFailed.stop(
          ProblemCode.BUILD_BY_HAND,
          "a database with tablespaces must be rebuilt by hand; pause, then run gs_ctl build -D "
              + server.data());
    }
  }
}
