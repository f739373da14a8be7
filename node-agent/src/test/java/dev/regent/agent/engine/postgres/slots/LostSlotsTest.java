package dev.regent.agent.engine.postgres.slots;

import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.until;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.CREATE;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.failOver;
import static dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.warning;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.MajorVersionsTest;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.slots.SlotTakeoverTest.Pair;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import java.nio.file.Files;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The new primary names a lost slot even if its daemon never saw that slot. */
@Tag("process")
@Tag("slots")
class LostSlotsTest {
  private static final String REGISTER =
      "SELECT coalesce(shobj_description('regent'::regrole, 'pg_authid'), '')";

  @Test
  void aLostSlotIsNamedByEachPrimaryUntilTheOperatorDismissesIt() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      TestNode a = pair.a();
      TestNode b = pair.b();
      createUnseenSlot(a, b);
      // The old primary will be rewound, and so cannot hand the slot over.
      b.cut();
      a.insert(1);
      failOver(a, b, 3);
      b.query(CREATE);
      until(() -> b.query(REGISTER).contains("lost slots: [cdc]"), b, b, "b has compared");
      assertThat(warning(b, WarningCode.SLOTS_MISSING)).contains("cdc (this node had not seen");

      b.query("SELECT pg_drop_replication_slot('cdc')");
      a.follow(b, Remedy.COPY);
      MajorVersionsTest.switchOver(b, a, 4);
      pair.awaitWarning(a, WarningCode.SLOTS_MISSING, "cdc (lost before");
      until(() -> warning(b, WarningCode.SLOTS_MISSING).isEmpty(), a, b, "only a names it");

      Files.delete(new SlotWarnings(a.engine.server()).lostFile());
      until(() -> b.query(REGISTER).isEmpty(), a, b, "no later primary will name it");
      pair.awaitNoWarning(a, WarningCode.SLOTS_MISSING);
    }
  }

  @Test
  void aSlotThatTheOldPrimaryHandsOverIsNoLongerNamed() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      TestNode a = pair.a();
      TestNode b = pair.b();
      createUnseenSlot(a, b);
      a.must(new Job.Restart(a.next()));
      failOver(a, b, 3);
      until(() -> warning(b, WarningCode.SLOTS_MISSING).contains("cdc"), b, b, "b names it");

      a.follow(b, Remedy.NONE);

      pair.awaitNoWarning(b, WarningCode.SLOTS_MISSING);
    }
  }

  @Test
  void aSlotThatIsDroppedJustBeforeASwitchoverIsNotLost() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      TestNode a = pair.a();
      TestNode b = pair.b();
      createUnseenSlot(a, b);
      a.query(CREATE.replace("cdc", "kept"));
      a.query("SELECT pg_drop_replication_slot('cdc')");

      MajorVersionsTest.switchOver(a, b, 3);

      until(() -> b.query(REGISTER).contains("on b: [kept]"), b, b, "b has compared");
      assertThat(warning(b, WarningCode.SLOTS_MISSING)).isEmpty();
    }
  }

  /** Only the primary's daemon observes its server, as if the standby's daemon were down. */
  private static void createUnseenSlot(TestNode primary, TestNode standby) throws SQLException {
    primary.becomeFirstPrimary();
    standby.follow(primary, Remedy.NONE);
    primary.query(CREATE);
    until(() -> standby.query(REGISTER).contains("[cdc]"), primary, primary, "the name arrives");
  }
}
