package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.archive.ArchiveFlush;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestoreTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Two nodes without daemons. The first is a primary that has the realistic database. */
@SuppressWarnings("NullAway.Init")
final class ArchivingPair implements BeforeEachCallback, AfterEachCallback {
  static final Duration RETENTION = Duration.ofDays(1);
  TestNode a;
  TestNode b;
  ServerContext live;
  PgBackRest tool;
  StorageServers servers;
  private TestCluster cluster;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    StorageServers.program("pgbackrest");
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    servers = new StorageServers(directory("servers"));
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    try (var _ = cluster) {
      if (servers != null) {
        servers.close();
      }
    }
  }

  Path directory(String name) throws IOException {
    return TestFiles.makeDirectory(cluster.root.resolve(name));
  }

  void start(Object place, String options) throws Exception {
    startEmpty(place, options);
    RealisticDatabase.on(a).build();
  }

  /** Bundles the small files, which makes the backups of the tests faster. */
  void startEmpty(Object place, String options) throws Exception {
    startWithOnly(place, "repo1-bundle=y\n" + options);
  }

  void startWithOnly(Object place, String options) throws Exception {
    Repository repository = Repository.of("" + place, "orders", options);
    tool = PgBackRest.inForce(a.settings, repository);
    PgBackRest.inForce(b.settings, repository);
    bootstrap(a, tool, "stanza-create");
    live = ServerContext.withoutGuard(a.settings);
  }

  static void bootstrap(TestNode node, PgBackRest tool, String stanzaCommand) throws Exception {
    node.must(new Job.Bootstrap());
    Files.writeString(
        node.settings.dataDirectory().resolve("postgresql.conf"),
        "archive_mode = on\nautovacuum = off\n",
        StandardOpenOption.APPEND);
    tool.text(tool.command(stanzaCommand, "--no-online"));
    node.must(new Job.Start());
    lead(node, 2);
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("CHECKPOINT");
    }
  }

  static void lead(TestNode node, int timeline) {
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  void run(String statement) throws SQLException {
    try (Connection admin = a.admin()) {
      admin.createStatement().execute(statement);
    }
  }

  /** Leaves this many segments waiting for the archiver, and returns their names. */
  List<String> backlog(int segments) throws Exception {
    run("ALTER SYSTEM SET archive_command = ''");
    a.must(new Job.Reload(a.next()));
    List<String> names = new ArrayList<>();
    for (int count = 0; count < segments; count++) {
      run(
          "SELECT pg_logical_emit_message(true, '', string_agg(md5(n::text), ''))"
              + " FROM generate_series(1, 20000) n");
      names.add(a.query("SELECT pg_walfile_name(pg_switch_wal())"));
    }
    return names;
  }

  /** Returns the names in the repository, those of WAL files without their checksums. */
  List<String> storedNames() throws BackupFailed {
    return tool.text(tool.command("repo-ls", "--recurse"))
        .lines()
        .map(path -> path.replaceAll("^.*/|-\\p{XDigit}{40}.*", ""))
        .toList();
  }

  void resumeArchiving() throws SQLException {
    run("ALTER SYSTEM RESET archive_command");
    a.must(new Job.Reload(a.next()));
  }

  void flush() throws JobFailed, IOException {
    try (SqlSession session = live.sessions().fresh()) {
      assertThat(ArchiveFlush.run(session, live.waits(), TestNode.LIMIT)).as("archived").isTrue();
    }
  }

  /** Has the primary remove the WAL before its present segment, while the standby is stopped. */
  void leaveStandbyBehind() throws Exception {
    run("ALTER SYSTEM SET wal_keep_size = 0");
    a.must(new Job.Reload(a.next()));
    run("SELECT pg_drop_replication_slot('regent_b')");
    run("CHECKPOINT");
  }

  /** Changes the database, restores it from one repository alone, and compares all contents. */
  void assertRestores(Repository repository) throws Exception {
    run("CREATE TABLE public.after_backup AS SELECT random()");
    flush();
    RestoredCopy copy =
        RestoredCopy.beside(live, "copy", PgBackRest.beside(a.settings, repository, "copy"));
    try {
      copy.restore(new RestoreTarget.End(), Optional.of(new TimelineId(2)));
      var restored =
          new RealisticDatabase(
              "host=%s port=%d user=regent dbname=postgres"
                  .formatted(copy.sql().socket(), copy.sql().port()));
      assertThat(restored.changesSince(RealisticDatabase.on(a).fingerprint())).isEmpty();
      assertThat(copy.server().layout().data().resolve("postgresql.auto.conf"))
          .content()
          .doesNotContain("restore_command", "recovery_target");
    } finally {
      copy.discard();
    }
  }
}
