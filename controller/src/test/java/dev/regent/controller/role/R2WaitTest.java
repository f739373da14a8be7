package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.hold;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R2: a leader waits for the old lease according to the reports of its voters")
class R2WaitTest {

  @Test
  @DisplayName("R2: the wait ends when a majority has reported a free grant")
  void aMajorityOfFreeSlotsEndsTheWait() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slot(Given.W, ViewBuilder.free())
            .slot(Given.B, ViewBuilder.free());
    assertThat(view.decide()).isEqualTo(new RoleDecision.AskReports());
  }

  @Test
  @DisplayName("R2: one free grant is not a majority")
  void oneFreeSlotIsNotEnough() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slot(Given.W, ViewBuilder.free())
            .slot(Given.B, ViewBuilder.renewed(Given.T1));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
  }

  @Test
  @DisplayName("R2: grants that were reported before the newest commit do not count")
  void slotsOfBeforeTheTakeOverDoNotCount() {
    LeaderMemory tookOverJustNow = LeaderMemory.since(Given.NOW);
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slotAged(Given.W, ViewBuilder.free(), Duration.ofMillis(1))
            .slotAged(Given.B, ViewBuilder.free(), Duration.ofMillis(1))
            .leaderMemory(tookOverJustNow);
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
  }

  @Test
  @DisplayName("V2, V4: a grant is not free while its voter may still renew the old token")
  void aLaggingVotersFreeSlotDoesNotCount() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slot(Given.W, ViewBuilder.free())
            .slotAt(Given.B, Given.revision(3, 16), ViewBuilder.free());
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
    assertThat(view.slotAt(Given.B, Given.revision(3, 18), ViewBuilder.free()).decide())
        .isEqualTo(new RoleDecision.AskReports());
  }

  @Test
  @DisplayName("V2, V4: a higher entry of another term does not prove that the revocation is known")
  void anotherTermsEntryIsNoProof() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slot(Given.W, ViewBuilder.free())
            .slotAt(Given.B, Given.revision(4, 17), ViewBuilder.free());
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
  }

  @Test
  @DisplayName("V3: the grant of a learner does not count for the voter that it replaces")
  void aLearnersSlotDoesNotCount() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .slot(Given.W, ViewBuilder.free())
            .slotOf(Given.successor(Given.B), Given.REVISION, ViewBuilder.free(), Duration.ZERO);
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
  }

  @Test
  @DisplayName("R2: a new leader forgets the grants that were reported to it before")
  void aNewLeaderForgetsSlots() {
    Observations observations =
        Observations.EMPTY.with(
            new Observations.ToldSlot(Given.voter(Given.B), Given.REVISION, ViewBuilder.free()),
            Given.NOW);
    assertThat(observations.withoutSlots().slot(Given.B)).isEmpty();
  }

  @Test
  @DisplayName(
      "R2: any commit ends the round of reports, so that it is repeated for the new revision")
  void aCommitEndsTheRoundOfReports() {
    LeaderMemory asked =
        LeaderMemory.since(MonotonicTime.ZERO)
            .asking(new LeaderMemory.ReportRound(1, Given.REVISION, Given.NOW));
    Entry elected =
        new Entry(
            Given.revision(4, 18),
            Given.REVISION,
            new LedgerEvent.LeaderElected(Given.B),
            Given.state(Given.revoked()),
            Given.WALL,
            Optional.empty(),
            Optional.empty());
    assertThat(asked.committing(elected, Given.NOW).round()).isEmpty();
  }

  @Test
  @DisplayName("V1: the leader does not wait for the lease of a node that is confirmed as fenced")
  void aFencedHolderIsNotWaitedFor() {
    assertThat(ViewBuilder.in(Given.fenced()).decide()).isEqualTo(new RoleDecision.AskReports());
  }

  @Test
  @DisplayName("R2: the wait is the same in every mode")
  void everyModeWaitsForTheLeaseToExpire() {
    for (ProtectionMode mode : ProtectionMode.values()) {
      assertThat(ViewBuilder.in(Given.revoked()).mode(mode).decide())
          .isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
    }
  }
}
