package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.StateChange;
import dev.regent.protocol.state.SyncPlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L5: an Instruction is the whole desired state at one committed revision")
class L5InstructionTest {
  private static final List<Session> SESSIONS =
      List.of(Given.ON_A, Given.ON_B, Given.next(Given.ON_A), Given.next(Given.ON_B));

  @Test
  @DisplayName("L5: equal revisions give equal Instructions, for every phase and session")
  void anInstructionDependsOnTheStateAlone() {
    for (Phase phase : Given.phases()) {
      for (Session session : SESSIONS) {
        DatabaseState state = Given.state(phase);
        assertThat(Instructions.desired(state, session, Given.REVISION))
            .isEqualTo(Instructions.desired(state, session, Given.REVISION));
      }
    }
  }

  @Test
  @DisplayName("L5, H1: only the granted session is ever told to take a token")
  void onlyTheGrantedSessionTakesAToken() {
    for (Phase phase : Given.phases()) {
      for (Session session : SESSIONS) {
        boolean leads =
            switch (Instructions.desired(Given.state(phase), session, Given.REVISION)) {
              case Desired.Lead lead -> true;
              case Desired.Serve serve -> true;
              case Desired.HandOff handOff -> true;
              case Desired.Resume resume -> true;
              case Desired.Observe observe -> false;
              case Desired.Bootstrap bootstrap -> false;
              case Desired.Yield yield -> false;
              case Desired.Stand stand -> false;
              case Desired.Follow follow -> false;
              case Desired.Pause pause -> false;
              case Desired.Retire retire -> false;
              case Desired.Rest rest -> false;
            };
        boolean granted =
            phase.leasable().isPresent() && phase.lastHolder().equals(Optional.of(session));
        assertThat(leads).as("%s %s", phase, session).isEqualTo(granted);
      }
    }
  }

  @Test
  @DisplayName("V4: any live session of the revoked node is told to yield")
  void anySessionOfTheRevokedNodeYields() {
    DatabaseState state = Given.state(Given.revoked());
    assertThat(Instructions.desired(state, Given.ON_A, Given.REVISION))
        .isEqualTo(new Desired.Yield(Given.T1));
    assertThat(Instructions.desired(state, Given.next(Given.ON_A), Given.REVISION))
        .isEqualTo(new Desired.Yield(Given.T1));
    assertThat(Instructions.desired(state, Given.ON_B, Given.REVISION))
        .isEqualTo(new Desired.Stand());
  }

  @Test
  @DisplayName("S2: a standby refuses readers early only when its promotion is imminent")
  void onlyACertainSuccessorRefusesReadersEarly() {
    for (RevokeReason reason : RevokeReason.values()) {
      DatabaseState state =
          Given.state(
              new Phase.Revoked(Given.T1, Given.ON_A, reason, Optional.of(Given.B), false, false));
      boolean closes = reason == RevokeReason.SWITCHOVER || reason == RevokeReason.POSTGRES_DOWN;
      assertThat(Instructions.desired(state, Given.ON_B, Given.REVISION))
          .as(reason.name())
          .isEqualTo(new Desired.Stand(Optional.of(true).filter(_ -> closes)));
    }
  }

  @Test
  @DisplayName("A2: only the last primary must have all its WAL, and not after an accepted loss")
  void onlyTheLastPrimaryIsToldItsTimeline() {
    assertThat(lead(Given.ON_A, GrantReason.LAST_PROMOTED).ownTimeline()).contains(Given.TL2);
    assertThat(lead(Given.ON_A, GrantReason.DATA_LOSS_ACCEPTED).ownTimeline()).isEmpty();
    assertThat(lead(Given.ON_B, GrantReason.BEST_CANDIDATE).ownTimeline()).isEmpty();
    assertThat(lead(Given.ON_B, GrantReason.BEST_CANDIDATE).lossAccepted()).isEmpty();
    assertThat(lead(Given.ON_B, GrantReason.DATA_LOSS_ACCEPTED).lossAccepted()).contains(true);
  }

  private static Desired.Lead lead(Session holder, GrantReason reason) {
    var grant =
        new LedgerEvent.PrimaryGranted(holder, Given.SYSTEM, Given.TL3, reason, List.of(), 0);
    DatabaseState state = StateChange.apply(Given.state(Given.revoked()), Given.REVISION, grant);
    return (Desired.Lead) Instructions.desired(state, holder, Given.REVISION);
  }

  @Test
  @DisplayName("L6: only the chosen node creates the database")
  void onlyTheChosenNodeCreatesTheDatabase() {
    DatabaseState state = Given.state(new Phase.Bootstrapping(Given.A));
    assertThat(Instructions.desired(state, Given.ON_A, Given.REVISION))
        .isEqualTo(new Desired.Bootstrap());
    assertThat(Instructions.desired(state, Given.ON_B, Given.REVISION))
        .isEqualTo(new Desired.Observe());
  }

  @Test
  @DisplayName("S2: no node is told to follow between primaries, so none is rewound")
  void noNodeIsToldToFollowBetweenPrimaries() {
    for (Phase phase : List.of(Given.granted(), Given.restarting(), Given.revoked())) {
      assertThat(Instructions.desired(Given.state(phase), Given.next(Given.ON_B), Given.REVISION))
          .isEqualTo(new Desired.Stand());
    }
  }

  @Test
  @DisplayName("S2: a member of S leaves S before it may be rewound or reinitialized")
  void aMemberIsNeverRewound() {
    assertThat(remedy(ProtectionMode.AVAILABILITY, Given.sync(1, Given.B))).isEqualTo(Remedy.NONE);
    assertThat(remedy(ProtectionMode.AVAILABILITY, Given.sync(0))).isEqualTo(Remedy.REWIND);
  }

  @Test
  @DisplayName(
      "S2, D1: a member that protection mode keeps may be reinitialized, but never rewound")
  void aProtectedMemberMayBeReplaced() {
    assertThat(remedy(ProtectionMode.PROTECTION, Given.sync(1, Given.B))).isEqualTo(Remedy.COPY);
    assertThat(remedy(ProtectionMode.PROTECTION, Given.sync(1, Given.C))).isEqualTo(Remedy.REWIND);
  }

  @Test
  @DisplayName("L5, S1: a planned rule is in the Instruction of the plan's own revision (trace 5)")
  void aPlannedRuleIsPartOfTheInstruction() {
    DatabaseState base = Given.state(Given.primary());
    SyncRule planned = Given.sync(2, Given.B, Given.C).rule();
    DatabaseState state =
        StateBuilder.from(base)
            .plan(
                Optional.of(new SyncPlan(Given.REVISION, planned, Given.sync(2, Given.B, Given.C))))
            .build();
    Desired.Serve serve = (Desired.Serve) Instructions.desired(state, Given.ON_A, Given.REVISION);
    assertThat(serve.rule()).isEqualTo(planned);
    assertThat(serve.sync()).isEqualTo(Given.sync(1, Given.B));
  }

  private static Remedy remedy(ProtectionMode mode, SyncSet sync) {
    DatabaseState state = Given.state(Given.primary(), mode, sync);
    return ((Desired.Follow) Instructions.desired(state, Given.ON_B, Given.REVISION)).remedy();
  }
}
