package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standby needs WAL that its primary does not send. */
@Tag("process")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class MissingWalTest {
  @Test
  void aRewindKeepsTheWalOfASpreadCheckpoint() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      divergeAfterSpreadCheckpoint(a, b);

      a.follow(b, Remedy.REWIND);

      assertJoinedWithoutCopy(a, "1,3");
    }
  }

  @Test
  void theCheckpointsWalSurvivesTheLossOfTheDaemonAfterPgRewind() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path first = divergeAfterSpreadCheckpoint(a, b);
      ServerContext server = a.engine.server();
      try (UpstreamServer upstream = UpstreamServer.connect(server.sessions(), b.upstream())) {
        assertThat(new Rewind(server, DataDirectory.of(server)).run(upstream, server.end()))
            .isTrue();
      }
      assertThat(first).doesNotExist();
      a.restartEngine();

      a.follow(b, Remedy.REWIND);

      assertJoinedWithoutCopy(a, "1,3");
    }
  }

  @Test
  void aRewoundNodeIsCopiedAtOnceIfNeitherNodeHasTheCheckpointsWal() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Files.delete(divergeAfterSpreadCheckpoint(a, b));

      a.follow(b, Remedy.REWIND);

      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
      assertThat(a.observe().warnings().toString()).contains("rewind-failed", "has the WAL from");
    }
  }

  @Test
  void aStandbyCrossesTwoPromotionsInItsLastSegment() throws Exception {
    crossTwoPromotions(false);
  }

  @Test
  void aStandbyCrossesTwoPromotionsInALaterSegment() throws Exception {
    crossTwoPromotions(true);
  }

  private static void crossTwoPromotions(boolean isBehind) throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      execute(a, "ALTER SYSTEM SET archive_mode = on", "ALTER SYSTEM SET archive_command = 'true'");
      restartInPlace(a, 3);
      b.follow(a, Remedy.NONE);
      a.insert(1);
      awaitReplay(a, b);
      b.must(new Job.Kill());
      if (isBehind) {
        // This record begins in the standby's segment and ends in the next.
        execute(a, "SELECT pg_logical_emit_message(false, 'test', repeat('x', 17000000))");
      }
      a.insert(2);
      restartInPlace(a, 4);
      restartInPlace(a, 6);
      a.insert(3);
      assertThat(a.query("SELECT count(*) FROM pg_ls_waldir() WHERE name ~ '^00000004.*partial'"))
          .isEqualTo("1");
      if (isBehind) {
        switchSegments(a, 2);
      }

      b.follow(a, Remedy.NONE);

      a.insert(4);
      awaitReplay(a, b);
      assertJoinedWithoutCopy(b, "1,2,3,4");
    }
  }

  /** Returns the file on a, which has recovered from a crash, in which the checkpoint began. */
  private static Path divergeAfterSpreadCheckpoint(TestNode a, TestNode b) throws Exception {
    a.becomeFirstPrimary();
    a.insert(1);
    b.follow(a, Remedy.NONE);
    spreadCheckpoint(a);
    String first = a.query("SELECT redo_wal_file FROM pg_control_checkpoint()");
    switchSegments(a, 1);
    awaitReplay(a, b);
    b.cut();
    a.insert(2);
    a.must(new Job.Kill());
    Lsn fork = b.promote(3).endOfRecovery();
    b.sync(SyncRule.NONE);
    b.must(new Job.Open());
    b.insert(3);
    execute(
        b,
        "ALTER SYSTEM SET wal_keep_size = 0",
        "SELECT pg_reload_conf()",
        "SELECT pg_replication_slot_advance(slot_name, '%s') FROM pg_replication_slots"
                .formatted(fork)
            + " WHERE restart_lsn < '%s'".formatted(fork),
        "CHECKPOINT",
        "CHECKPOINT");
    assertThat(Layout.of(b.settings).wal().resolve(first)).doesNotExist();
    a.must(new Job.Start());
    execute(a, "CHECKPOINT");
    return Layout.of(a.settings).wal().resolve(first);
  }

  /** Makes a checkpoint whose record lies two segments after its start. */
  private static void spreadCheckpoint(TestNode node) throws Exception {
    execute(
        node,
        "ALTER SYSTEM SET log_checkpoints = on",
        "SELECT pg_reload_conf()",
        "CREATE TABLE dirty AS SELECT generate_series(1, 200000) i",
        "UPDATE dirty SET i = 0 WHERE i % 200 = 0");
    String start =
        Versions.of(Layout.of(node.settings)) >= 15
            ? "SELECT pg_backup_start('spread', false)"
            : "SELECT pg_start_backup('spread', false, false)";
    FutureTask<String> checkpoint = new FutureTask<>(() -> node.query(start));
    Thread.ofVirtual().start(checkpoint);
    TestNode.await(() -> log(node).contains("checkpoint starting: force wait"), "a checkpoint");
    switchSegments(node, 2);
    execute(node, "ALTER SYSTEM SET checkpoint_completion_target = 0", "SELECT pg_reload_conf()");
    assertThat(checkpoint.get()).isNotEmpty();
    assertThat(
            node.query(
                "SELECT pg_walfile_name(checkpoint_lsn) > redo_wal_file"
                    + " FROM pg_control_checkpoint()"))
        .isEqualTo("t");
  }

  private static String log(TestNode node) {
    try {
      return Files.readString(node.settings.logFile());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void switchSegments(TestNode node, int count) throws SQLException {
    for (int done = 0; done < count; done++) {
      execute(node, "SELECT pg_switch_wal()", "SELECT pg_logical_emit_message(true, 'test', '')");
    }
  }

  private static void restartInPlace(TestNode node, int timeline) {
    node.must(new Job.Kill());
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  private static void awaitReplay(TestNode primary, TestNode standby) {
    Lsn written = primary.view().flushed().lsn();
    standby.await(view -> view.replayed().isAtLeast(written));
  }

  private static void assertJoinedWithoutCopy(TestNode node, String rows) throws Exception {
    assertThat(RejoinTest.rows(node)).isEqualTo(rows);
    assertThat(node.observe().directoryIntact()).isTrue();
    assertThat(node.root.resolve("data.regent_kept")).doesNotExist();
    assertThat(node.root.resolve("data.regent_rewind_wal")).doesNotExist();
  }

  static void execute(TestNode node, String... statements) throws SQLException {
    try (Connection admin = node.admin()) {
      for (String statement : statements) {
        admin.createStatement().execute(statement);
      }
    }
  }
}
