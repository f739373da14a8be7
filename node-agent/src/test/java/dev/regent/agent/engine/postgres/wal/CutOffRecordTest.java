package dev.regent.agent.engine.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.standby.RejoinTest;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary is lost while WAL streams: what its standbys received ends inside a record. */
@Tag("process")
class CutOffRecordTest {
  private static final Duration QUICK = Duration.ofSeconds(5);

  @Test
  @DisplayName("after an incomplete last record, b is promoted and c follows without a rewind")
  void aRecordThatWasCutOffHoldsUpNothing() throws Exception {
    timeToPromoteAfterACutOffRecord();
  }

  @Test
  @Tag("benchmark")
  void thePromotionDoesNotWaitForTheRestOfTheRecord() throws Exception {
    assertThat(timeToPromoteAfterACutOffRecord()).isLessThan(QUICK);
  }

  private static Duration timeToPromoteAfterACutOffRecord() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      cutInsideARecord(a, List.of(b, c));
      a.must(new Job.Kill());
      assertThat(b.view().flushed().lsn()).isEqualTo(lsn(b, "pg_last_wal_replay_lsn()"));

      long start = System.nanoTime();
      b.promote(3);
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      b.insert(1);
      c.follow(b, Remedy.NONE);
      assertThat(RejoinTest.rows(c)).isEqualTo("1");
      return took;
    }
  }

  /** The WAL writer flushes whole pages at first, and the end of the last record a while later. */
  private static void cutInsideARecord(TestNode a, List<TestNode> standbys) throws Exception {
    execute(a, "ALTER SYSTEM SET wal_writer_delay = '1s'");
    execute(a, "SELECT pg_reload_conf()");
    long start = System.nanoTime();
    do {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(TestNode.LIMIT);
      standbys.forEach(standby -> standby.follow(a, Remedy.NONE));
      execute(a, "SELECT pg_logical_emit_message(false, 'x', repeat('y', 100000))");
      Lsn end = lsn(a, "pg_current_wal_insert_lsn()");
      for (TestNode standby : standbys) {
        TestNode.await(() -> isInside(standby) || isAt(standby, end), "WAL reaches " + standby.id);
        standby.cut();
      }
    } while (!standbys.stream().allMatch(CutOffRecordTest::isInside));
  }

  private static boolean isInside(TestNode standby) {
    return lsn(standby, "pg_last_wal_receive_lsn()")
            .bytesSince(lsn(standby, "pg_last_wal_replay_lsn()"))
        > 0;
  }

  private static boolean isAt(TestNode standby, Lsn end) {
    return lsn(standby, "pg_last_wal_replay_lsn()").isAtLeast(end);
  }

  private static Lsn lsn(TestNode node, String function) {
    try {
      return Lsn.parse(node.query("SELECT " + function));
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static void execute(TestNode node, String sql) throws SQLException {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute(sql);
    }
  }
}
