package dev.regent.agent.engine.postgres.slots;

import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.changes;
import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.knows;
import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.until;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.CREATE;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.failOver;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.run;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.warning;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.Pair;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot that replaces an invalidated one survives a failover without an operator. */
@Tag("process")
@Tag("slots")
class AnchorRepairTest {
  private static final String STARTED = "SELECT pg_postmaster_start_time()";
  private static final String ANCHOR =
      "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'regentlogical_b'"
          + " AND wal_status <> 'lost' AND confirmed_flush_lsn IS NOT NULL";

  @ParameterizedTest
  @ValueSource(ints = {13, 14})
  void anOldVersionAsksForARestartOnceItsReadersHaveLeft(int major) throws Exception {
    assumeThat(Programs.areIn(Programs.of(major))).isTrue();
    try (Pair pair = Pair.of(Programs.of(major))) {
      TestNode a = pair.a();
      TestNode b = pair.b();
      invalidate(pair);
      try (Connection _ = b.client()) {
        replaceSlot(a);
        long start = System.nanoTime();
        until(
            () -> {
              assertThat(warning(b, WarningCode.ANCHOR_RESTART)).isEmpty();
              return System.nanoTime() - start > AnchorRepair.QUIET.plusSeconds(5).toNanos();
            },
            a,
            b,
            "the reader has been connected for longer than the quiet time");
        pair.awaitWarning(b, WarningCode.NO_LOGICAL_ANCHOR, "when no client is connected");
      }
      pair.awaitWarning(b, WarningCode.ANCHOR_RESTART, "regent restart --node b");

      b.must(new Job.Restart(b.next()));
      b.follow(a, Remedy.NONE);

      assertThat(warning(b, WarningCode.ANCHOR_RESTART)).isEmpty();
      assertSurvivesAFailover(pair);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {17, 18})
  void aNewVersionNeedsNoRestart(int major) throws Exception {
    assumeThat(Programs.areIn(Programs.of(major))).isTrue();
    try (Pair pair = Pair.of(Programs.of(major))) {
      invalidate(pair);
      TestNode b = pair.b();
      String started = b.query(STARTED);
      until(() -> b.query(ANCHOR).equals("1"), pair.a(), b, "b has a new anchor");
      replaceSlot(pair.a());

      assertThat(b.query(STARTED)).isEqualTo(started);
      assertSurvivesAFailover(pair);
    }
  }

  @Test
  void anOldVersionKeepsItsAnchorWhileAConsumerFallsBehind() throws Exception {
    assumeThat(Programs.areIn(Programs.of(14))).isTrue();
    try (Pair pair = Pair.of(Programs.of(14))) {
      pair.startWith(CREATE);
      TestNode a = pair.a();
      TestNode b = pair.b();
      limitSlots(b, "384MB");
      for (int segment = 1; segment <= 27; segment++) {
        run(a, "SELECT pg_switch_wal()", "CHECKPOINT");
        String isNear =
            "SELECT '%s' - confirmed_flush_lsn <= 336 * 2 ^ 20 FROM pg_replication_slots"
                    .formatted(a.query("SELECT pg_current_wal_flush_lsn()"))
                + " WHERE slot_name = 'regentlogical_b'";
        until(() -> b.query(isNear).equals("t"), a, b, "the anchor is within the limit");
      }
      run(b, "CHECKPOINT");

      assertThat(b.query(ANCHOR)).isEqualTo("1");
      pair.awaitWarning(b, WarningCode.SLOTS_AT_RISK, "cdc (the consumer needs older WAL");
    }
  }

  /** No daemon observes its server meanwhile, so the WAL comes too fast to save the anchor. */
  private static void invalidate(Pair pair) throws SQLException {
    pair.startWith(CREATE);
    TestNode a = pair.a();
    TestNode b = pair.b();
    for (int row = 2; row < 7; row++) {
      run(a, "SELECT pg_switch_wal()", "INSERT INTO rows VALUES (" + row + ")");
    }
    until(() -> b.query("SELECT count(*) FROM rows").equals("6"), a, a, "b has all rows");
    limitSlots(a, "32MB");
    limitSlots(b, "32MB");
    run(a, "CHECKPOINT", "INSERT INTO rows VALUES (7)");
    until(() -> b.query("SELECT count(*) FROM rows").equals("7"), a, a, "b has the checkpoint");
    run(b, "CHECKPOINT");
    assertThat(b.query(ANCHOR)).isEqualTo("0");
    pair.awaitWarning(a, WarningCode.SLOTS_INVALIDATED, "cdc");
  }

  private static void limitSlots(TestNode node, String size) throws SQLException {
    run(
        node,
        "ALTER SYSTEM SET max_slot_wal_keep_size = '" + size + "'",
        "ALTER SYSTEM SET wal_keep_size = 0");
    node.must(new Job.Reload(node.next()));
  }

  private static void replaceSlot(TestNode primary) throws SQLException {
    run(primary, "SELECT pg_drop_replication_slot('cdc')", CREATE);
    primary.insert(8);
  }

  private static void assertSurvivesAFailover(Pair pair) throws SQLException {
    TestNode b = pair.b();
    until(
        () -> knows(b, 1) && warning(b, WarningCode.SLOTS_AT_RISK).isEmpty(),
        pair.a(),
        b,
        "b can take over the new slot");
    failOver(pair.a(), b, 3);
    assertThat(changes(b)).contains("id[integer]:8");
    assertThat(warning(b, WarningCode.SLOTS_MISSING)).isEmpty();
  }
}
