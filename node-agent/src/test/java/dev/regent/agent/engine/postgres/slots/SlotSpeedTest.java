package dev.regent.agent.engine.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the jobs of a switchover, from the stop of the old primary to the new one's opening. */
@Tag("benchmark")
class SlotSpeedTest {
  private static final int SWITCHOVERS = 21;
  private static final Duration LIMIT_WITHOUT_SLOTS = Duration.ofMillis(50);

  @Test
  void threeLogicalSlotsCostAtMostAFifthOfASecond() throws Exception {
    assertAddsAtMost(LIMIT_WITHOUT_SLOTS, 0);
    assertAddsAtMost(Duration.ofMillis(200), 3);
  }

  /** The two clusters take turns, because the speed of a shared machine drifts. */
  private static void assertAddsAtMost(Duration limit, int slots) throws Exception {
    List<Long> with = new ArrayList<>();
    List<Long> without = new ArrayList<>();
    try (TestCluster logical = new TestCluster(Programs.chosen(), "logical", List.of("a", "b"));
        TestCluster plain = new TestCluster(Programs.chosen(), "replica", List.of("a", "b"))) {
      start(logical, slots);
      start(plain, 0);
      for (int round = 0; round < SWITCHOVERS; round++) {
        with.add(measure(logical, slots, round).toMillis());
        without.add(measure(plain, 0, round).toMillis());
      }
    }
    assertThat(median("logical", slots, with))
        .isLessThanOrEqualTo(median("replica", 0, without).plus(limit));
  }

  private static void start(TestCluster cluster, int slots) throws Exception {
    cluster.get(0).becomeFirstPrimary();
    cluster.get(1).follow(cluster.get(0), Remedy.NONE);
    for (int slot = 0; slot < slots; slot++) {
      cluster
          .get(0)
          .query("SELECT pg_create_logical_replication_slot('feed_" + slot + "', 'pgoutput')");
    }
  }

  private static Duration measure(TestCluster cluster, int slots, int round) throws Exception {
    String count = "SELECT count(*) FROM pg_replication_slots WHERE slot_name ~ '^feed_'";
    TestNode from = cluster.get(round % 2);
    TestNode to = cluster.get(1 - round % 2);
    SlotFailoverTest.until(() -> to.query(count).equals("0"), from, to, "no old slots are left");
    from.insert(round);
    from.query(count.replace("*", "pg_replication_slot_advance(slot_name, pg_current_wal_lsn())"));
    Duration time = switchOver(from, to, round + 3);
    assertThat(to.query(count)).isEqualTo(Integer.toString(slots));
    from.follow(to, Remedy.NONE);
    return time;
  }

  private static Duration median(String walLevel, int slots, List<Long> millis) {
    List<Long> sorted = millis.stream().sorted().toList();
    System.out.printf("wal_level = %s, %d slots: %s ms%n", walLevel, slots, sorted);
    return Duration.ofMillis(sorted.get(SWITCHOVERS / 2));
  }

  private static Duration switchOver(TestNode from, TestNode to, int timeline) {
    long start = System.nanoTime();
    from.must(new Job.StopForSwitchover(to.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    to.cut();
    to.promote(timeline);
    to.sync(SyncRule.NONE);
    to.must(new Job.Open());
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
