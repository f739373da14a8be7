package dev.regent.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName(
    "M12: when a requested mode is in force, and which rule PostgreSQL enforces until then")
class ModeChangeTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Revision NOW = new Revision(new Term(3), 9);
  private static final TimelineId TL2 = new TimelineId(2);
  private static final WalPosition REACHED = new WalPosition(TL2, new Lsn(700));
  private static final SyncSet ONE = new SyncSet(List.of(B), 1);
  private static final SyncSet BOTH = new SyncSet(List.of(B, C), 2);

  @Test
  void performanceWaitsUntilPostgresqlWaitsForNobody() {
    DatabaseState ordered =
        order(state(ProtectionMode.AVAILABILITY, ONE), ProtectionMode.PERFORMANCE, 1);
    assertThat(ordered.mode()).isEqualTo(ProtectionMode.AVAILABILITY);
    assertThat(ordered.sync()).as("by it a failover chooses").isEqualTo(ONE);
    assertThat(ordered.syncRule()).isEqualTo(SyncRule.NONE);
    assertThatThrownBy(() -> order(ordered, ProtectionMode.AVAILABILITY, 1))
        .isInstanceOf(Invariants.InvariantViolation.class);

    DatabaseState relaxed = apply(ordered, new LedgerEvent.ModeRelaxed(REACHED));
    assertThat(relaxed.mode()).isEqualTo(ProtectionMode.PERFORMANCE);
    assertThat(relaxed.sync()).isEqualTo(SyncSet.ALONE);
    assertThat(relaxed.order().flatMap(ModeOrder::reached)).contains(REACHED);
    assertThatThrownBy(() -> apply(relaxed, new LedgerEvent.ModeRelaxed(REACHED)))
        .isInstanceOf(Invariants.InvariantViolation.class);
  }

  @Test
  void theLastProtectedPositionIsRememberedUntilASaferModeIsInForce() {
    DatabaseState ordered =
        order(state(ProtectionMode.AVAILABILITY, ONE), ProtectionMode.PERFORMANCE, 1);
    DatabaseState relaxed = apply(ordered, new LedgerEvent.ModeRelaxed(REACHED));
    DatabaseState safer = order(relaxed, ProtectionMode.PROTECTION, 1);
    assertThat(safer.mode()).isEqualTo(ProtectionMode.PERFORMANCE);
    assertThat(safer.syncRule()).as("writes do not stall").isEqualTo(SyncRule.NONE);
    assertThat(safer.order().flatMap(ModeOrder::reached)).contains(REACHED);

    DatabaseState planned = apply(safer, new LedgerEvent.SyncPlanned(ONE.rule(), ONE));
    assertThat(planned.mode()).isEqualTo(ProtectionMode.PERFORMANCE);
    DatabaseState joined = apply(planned, new LedgerEvent.SyncSetChanged(ONE, SyncReason.JOINED));
    assertThat(joined.mode()).isEqualTo(ProtectionMode.PROTECTION);
    assertThat(joined.order().flatMap(ModeOrder::reached)).isEmpty();
  }

  @Test
  void protectionWaitsForAStandbyAndAvailabilityForNothing() {
    assertThat(order(state(ProtectionMode.AVAILABILITY, ONE), ProtectionMode.PROTECTION, 1).mode())
        .isEqualTo(ProtectionMode.PROTECTION);
    DatabaseState alone =
        order(state(ProtectionMode.AVAILABILITY, SyncSet.ALONE), ProtectionMode.PROTECTION, 1);
    assertThat(alone.mode()).isEqualTo(ProtectionMode.AVAILABILITY);
    assertThat(alone.syncRule()).isEqualTo(SyncRule.NONE);
    DatabaseState blocked = state(ProtectionMode.PROTECTION, SyncSet.ALONE);
    assertThat(blocked.syncRule()).isEqualTo(SyncRule.BLOCK);
    assertThat(order(blocked, ProtectionMode.AVAILABILITY, 1).syncRule()).isEqualTo(SyncRule.NONE);
  }

  @Test
  void fewerConfirmationsHoldAtOnceAndACancelledPlanIsForgotten() {
    DatabaseState both = state(ProtectionMode.AVAILABILITY, BOTH);
    assertThat(order(both, ProtectionMode.AVAILABILITY, 1).sync())
        .isEqualTo(new SyncSet(List.of(B, C), 1));
    assertThat(order(both, ProtectionMode.AVAILABILITY, 2).sync()).isEqualTo(BOTH);
    DatabaseState one = state(ProtectionMode.AVAILABILITY, new SyncSet(List.of(B, C), 1));
    DatabaseState planned = apply(one, new LedgerEvent.SyncPlanned(BOTH.rule(), BOTH));
    assertThat(order(planned, ProtectionMode.AVAILABILITY, 1).plan()).isEmpty();
  }

  private static DatabaseState order(DatabaseState state, ProtectionMode mode, int confirmations) {
    return apply(state, new LedgerEvent.ModeOrdered(mode, confirmations, "ann"));
  }

  private static DatabaseState apply(DatabaseState state, LedgerEvent event) {
    return StateChange.apply(state, NOW, event);
  }

  private static DatabaseState state(ProtectionMode mode, SyncSet sync) {
    return States.formed(A, NOW, mode)
        .with(new Phase.Primary(new Token(NOW), new Session(A, 1, 1), TL2))
        .with(sync, Optional.empty())
        .with(TL2);
  }
}
