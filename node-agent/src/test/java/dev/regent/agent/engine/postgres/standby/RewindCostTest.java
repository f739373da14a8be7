package dev.regent.agent.engine.postgres.standby;

import static dev.regent.agent.engine.postgres.standby.MissingWalTest.execute;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A rewind copies no recycled WAL, and a new primary soon has a checkpoint of its own. */
@Tag("process")
class RewindCostTest {
  private static final String RECYCLED =
      "SELECT count(*) FROM pg_ls_waldir() WHERE name > pg_walfile_name(pg_current_wal_lsn())";
  private static final String SEGMENTS = "SELECT count(*) FROM pg_ls_waldir() WHERE size > 1e6";
  private static final String CHECKPOINTED = "SELECT timeline_id FROM pg_control_checkpoint()";

  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void recycledSegmentsAreNeitherSavedNorFetched() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      execute(a, "ALTER SYSTEM SET wal_keep_size = 0", "ALTER SYSTEM SET min_wal_size = '512MB'");
      execute(a, "SELECT pg_reload_conf()");
      switchSegments(a, 12);
      execute(a, "CHECKPOINT");
      a.insert(1);
      b.follow(a, Remedy.NONE);
      switchSegments(a, 5);
      dirtyBuffers(a, b);
      b.cut();
      a.insert(2);
      assertThat(Integer.parseInt(a.query(RECYCLED))).isGreaterThan(2);
      a.must(new Job.Kill());
      advanceSlots(b, promote(b, 3));

      b.must(new Job.Checkpoint(true));

      // A checkpoint may create the next segment in advance.
      assertThat(Integer.parseInt(b.query(RECYCLED))).isLessThan(2);
      assertThat(b.query(CHECKPOINTED)).isEqualTo("3");
      assertThat(b.query("SELECT count(*) FROM pg_file_settings WHERE name = 'wal_recycle'"))
          .isEqualTo("0");
      a.follow(b, Remedy.REWIND);
      assertThat(RejoinTest.rows(a)).isEqualTo("1");
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
      assertThat(savedSegments(a)).isEqualTo(1);
    }
  }

  @Test
  void regentsOwnSpareWalIsRemovedBeforeTheRewindAndKeptAgainAfterIt() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      b.follow(a, Remedy.NONE);
      String usual = b.query("SHOW wal_keep_size");
      switchSegments(a, 16);
      dirtyBuffers(a, b);
      b.cut();
      a.insert(2);
      a.must(new Job.Kill());
      advanceSlots(b, promote(b, 3));

      b.must(new Job.Checkpoint(true));

      assertThat(Integer.parseInt(b.query(SEGMENTS))).as("128 MB and the newest").isBetween(8, 12);
      assertThat(b.query("SHOW wal_keep_size")).isEqualTo(usual);
      a.follow(b, Remedy.REWIND);
      assertThat(RejoinTest.rows(a)).isEqualTo("1");
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
    }
  }

  @Test
  void aNodeThatFailsRightAfterASwitchoverIsRewound() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      b.follow(a, Remedy.NONE);
      dirtyBuffers(a, b);
      a.must(
          new Job.StopForSwitchover(b.id, Duration.ofSeconds(30), false), JobResult.Stopped.class);
      b.cut();
      promote(b, 3);

      b.must(new Job.Checkpoint(true));

      assertThat(b.query(CHECKPOINTED)).as("the timeline of the last checkpoint").isEqualTo("3");
      a.follow(b, Remedy.NONE);
      a.cut();
      b.insert(2);
      b.must(new Job.Kill());
      promote(a, 4);
      a.insert(3);
      b.follow(a, Remedy.REWIND);
      assertThat(RejoinTest.rows(b)).isEqualTo("1,3");
      assertThat(b.root.resolve("data.regent_kept")).doesNotExist();
    }
  }

  /** With these, the checkpoint that PostgreSQL starts after a promotion takes minutes. */
  private static void dirtyBuffers(TestNode primary, TestNode standby) throws SQLException {
    execute(primary, "CREATE TABLE dirty AS SELECT generate_series(1, 200000) i");
    Lsn written = primary.view().flushed().lsn();
    standby.await(view -> view.replayed().isAtLeast(written));
  }

  private static Lsn promote(TestNode node, int timeline) {
    Lsn fork = node.promote(timeline).endOfRecovery();
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
    return fork;
  }

  private static void advanceSlots(TestNode node, Lsn fork) throws SQLException {
    execute(
        node,
        "SELECT pg_replication_slot_advance(slot_name, '%s') FROM pg_replication_slots"
                .formatted(fork)
            + " WHERE restart_lsn < '%s'".formatted(fork));
  }

  private static void switchSegments(TestNode node, int count) throws SQLException {
    for (int done = 0; done < count; done++) {
      execute(node, "SELECT pg_switch_wal()", "SELECT pg_logical_emit_message(true, 'test', '')");
    }
  }

  private static long savedSegments(TestNode node) throws IOException {
    try (Stream<Path> files = Files.walk(node.root, 2)) {
      return files
          .filter(file -> file.toString().contains("kept_wal"))
          .filter(file -> WalFiles.isSegment(String.valueOf(file.getFileName())))
          .count();
    }
  }
}
