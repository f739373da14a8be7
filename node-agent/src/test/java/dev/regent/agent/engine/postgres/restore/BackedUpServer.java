package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.archive.ArchiveFlush;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A primary without a daemon that archives with pgBackRest, and a copy to restore beside it. */
@SuppressWarnings("NullAway.Init")
final class BackedUpServer implements BeforeEachCallback, AfterEachCallback {
  TestNode node;
  RestoredCopy copy;
  PgBackRest tool;
  private TestCluster cluster;
  private ServerContext live;

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    assumeThat(Path.of("/usr/bin/pgbackrest")).as("Debian's package").isExecutable();
    cluster = new TestCluster("a");
    node = cluster.get(0);
    Path repository = node.root.resolve("repository");
    TestFiles.makeDirectory(repository);
    // Without compression, a test can damage a WAL record in the archive.
    tool =
        PgBackRest.inForce(
            node.settings,
            Repository.of("" + repository, "orders", "compress-type=none\nrepo1-bundle=y"));
    node.must(new Job.Bootstrap());
    Files.writeString(
        node.settings.dataDirectory().resolve("postgresql.conf"),
        "archive_mode = on\nautovacuum = off\n",
        StandardOpenOption.APPEND);
    lead(2);
    live = ServerContext.withoutGuard(node.settings);
    tool.createStanza();
    run("CREATE TABLE rows (id int)", "CHECKPOINT");
    retryFor(TestNode.LIMIT);
  }

  @Override
  public void afterEach(ExtensionContext context) throws JobFailed, IOException {
    try (var _ = cluster) {
      if (copy != null) {
        copy.discard();
      }
    }
  }

  void lead(int timeline) {
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  /** Replaces the copy with one that has the same files, as a new daemon does. */
  void retryFor(Duration patience) throws IOException {
    CopyFiles files = new CopyFiles(live.layout(), "restore");
    ServerContext server = live.beside(files.directory(), files.run(), TestCluster.free().port());
    copy = new RestoredCopy(live, files, new ArchiveFetcher(server, tool, patience));
  }

  void backUp() throws Exception {
    tool.backup(BackupType.FULL, Duration.ofDays(1), _ -> {});
    Instant finished = tool.info().backups().getLast().finished();
    TestNode.await(() -> Instant.now().isAfter(finished), "the backup's last second ends");
  }

  void run(String... statements) throws SQLException {
    try (Connection admin = node.admin()) {
      for (String statement : statements) {
        admin.createStatement().execute(statement);
      }
    }
  }

  /** Archives the current segment, and returns its name. */
  String archive() throws Exception {
    String name = node.query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
    try (SqlSession session = live.sessions().fresh()) {
      assertThat(ArchiveFlush.run(session, live.waits(), TestNode.LIMIT)).isTrue();
    }
    return name;
  }

  /** Returns the repository's file for a segment or a history file. */
  Path archived(String name) throws IOException {
    try (Stream<Path> files = Files.walk(node.root.resolve("repository/archive"))) {
      return files
          .filter(file -> file.getFileName().toString().matches(name + "(-.*)?"))
          .findFirst()
          .orElseThrow();
    }
  }

  RestorePoint restore(RestoreTarget target) throws JobFailed, IOException {
    RestorePoint point = copy.restore(target, Optional.empty());
    copy.admitClients();
    return point;
  }

  String rowsInCopy(String database) throws JobFailed, IOException {
    List<String> psql =
        List.of(
            node.settings.program("psql"),
            "-XAtUregent",
            "-h" + copy.sql().socket(),
            "-p" + copy.sql().port(),
            "-cSELECT count(*) FROM public.rows",
            database);
    return live.helpers().run(Tool.other("psql"), psql, TestNode.LIMIT).strip();
  }

  /** Creates a database with 20 rows. */
  void createDatabase(String name) throws Exception {
    run("CREATE DATABASE " + name);
    try (SqlSession session = live.sessions().in(node.endpoint, name)) {
      session.run("CREATE TABLE public.rows AS SELECT generate_series(1, 20) id");
    }
  }
}
