package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R7: a leader without contact to the primary transfers the leadership")
class R7PlacementTest {
  private static final long SUSPECT = Given.LEASE.suspectTime().toMillis();

  @Test
  @DisplayName("R7: the leadership moves after the suspect time without two-way contact (trace 15)")
  void aLeaderWithoutContactToThePrimaryHandsOver() {
    assertThat(placed(partial())).contains(new RoleDecision.HandOver(Given.B));
  }

  @Test
  @DisplayName("R7: the leadership moves if the primary does not report that it hears the leader")
  void aLeaderThatThePrimaryDoesNotHearHandsOver() {
    ViewBuilder deaf =
        partial().report(ReportBuilder.primary(Given.A).hearing(Given.REVISION.term(), SUSPECT));
    assertThat(placed(deaf)).contains(new RoleDecision.HandOver(Given.B));
    ViewBuilder hearsAnother =
        partial().report(ReportBuilder.primary(Given.A).hearing(Given.T1.revision().term(), 0));
    assertThat(placed(hearsAnother)).contains(new RoleDecision.HandOver(Given.B));
  }

  @Test
  @DisplayName("R7: a leader that has contact with the primary in both directions stays")
  void aLeaderInContactWithThePrimaryStays() {
    assertThat(placed(partial().report(ReportBuilder.primary(Given.A)))).isEmpty();
  }

  @Test
  @DisplayName("R7: a new daemon that has heard no leader yet inherits the last daemon's contact")
  void aNewDaemonMayBeDeafForTheSuspectTime() {
    ViewBuilder restarted = partial().report(ReportBuilder.primary(Given.A).deaf());
    LeaderMemory leaderMemory = restarted.build().leaderMemory();
    Duration suspect = Given.LEASE.suspectTime();
    assertThat(placed(restarted)).contains(new RoleDecision.HandOver(Given.B));
    restarted.leaderMemory(leaderMemory.touching(ViewBuilder.ago(suspect.minusMillis(1))));
    assertThat(placed(restarted)).isEmpty();
    restarted.leaderMemory(leaderMemory.touching(ViewBuilder.ago(suspect)));
    assertThat(placed(restarted)).contains(new RoleDecision.HandOver(Given.B));
  }

  @Test
  @DisplayName("R7: a leader that has led for less than the suspect time stays")
  void aYoungLeaderStays() {
    Duration young = Given.LEASE.suspectTime().minusMillis(1);
    assertThat(placed(partial().leaderMemory(LeaderMemory.since(ViewBuilder.ago(young)))))
        .isEmpty();
  }

  @Test
  @DisplayName("R7: a leader that reaches no other voter stays and decides")
  void aLeaderThatReachesNoOtherVoterStays() {
    assertThat(placed(partial().contacts())).isEmpty();
  }

  @Test
  @DisplayName("R7: the leadership moves only to a voter that sees renewals (trace 27)")
  void theLeadGoesOnlyToAVoterThatSeesRenewals() {
    ViewBuilder nobody =
        partial()
            .slot(Given.A, ViewBuilder.renewed(Given.T1))
            .slot(Given.B, ViewBuilder.silent(Given.T1, SUSPECT, true));
    assertThat(placed(nobody)).isEmpty();
    assertThat(placed(nobody.contacts(Given.A))).contains(new RoleDecision.HandOver(Given.A));
    nobody.slot(Given.A, ViewBuilder.silent(Given.T1, SUSPECT, true));
    assertThat(placed(nobody)).isEmpty();
  }

  @Test
  @DisplayName("R7: the leadership does not move to a voter that missed several renewals (R1)")
  void theLeadStaysWhileThePrimaryMayBeDead() {
    Duration lost = Given.LEASE.renewInterval().multipliedBy(2).plus(Given.LEASE.fenceBudget());
    ViewBuilder view = partial();
    view.slot(Given.B, ViewBuilder.silent(Given.T1, lost.toMillis() - 1, true));
    assertThat(placed(view)).contains(new RoleDecision.HandOver(Given.B));
    view.slot(Given.B, ViewBuilder.silent(Given.T1, lost.toMillis(), true));
    assertThat(placed(view)).isEmpty();
  }

  @Test
  @DisplayName("R7: the age of a voter's report adds to the silence that it reported")
  void theAgeOfAVotersReportAddsToItsSilence() {
    Duration age = Given.TIMEOUT;
    Duration lost = Given.LEASE.renewInterval().multipliedBy(2).plus(Given.LEASE.fenceBudget());
    long then = lost.minus(age).toMillis();
    ViewBuilder view = partial();
    view.slotAged(Given.B, ViewBuilder.silent(Given.T1, then - 1, true), age);
    assertThat(placed(view)).contains(new RoleDecision.HandOver(Given.B));
    view.slotAged(Given.B, ViewBuilder.silent(Given.T1, then, true), age);
    assertThat(placed(view)).isEmpty();
  }

  @Test
  @DisplayName("R7: the leadership does not move to a voter that the primary cannot hear")
  void theLeadDoesNotGoToAVoterThatThePrimaryCannotHear() {
    ReportBuilder deaf = ReportBuilder.primary(Given.A).hearing(Given.REVISION.term(), SUSPECT);
    assertThat(placed(partial().report(deaf.answeredBy(Given.A)))).isEmpty();
    assertThat(placed(partial().report(deaf.answeredBy(Given.A, Given.B))))
        .contains(new RoleDecision.HandOver(Given.B));
    assertThat(placed(partial().report(deaf.answeredBy())))
        .contains(new RoleDecision.HandOver(Given.B));
  }

  @Test
  @DisplayName("R7: the leadership does not return to a witness that the primary cannot hear")
  void theLeadDoesNotReturnToAWitnessThatThePrimaryCannotHear() {
    ViewBuilder onB =
        calmUnderB()
            .report(ReportBuilder.primary(Given.A).sequence(2).answeredBy(Given.A, Given.B));
    assertThat(placed(onB)).isEmpty();
  }

  @Test
  @DisplayName(
      "R7: a leader revokes a suspected primary (R1) instead of transferring the leadership")
  void aLeaderRevokesASilentPrimaryInsteadOfHandingOver() {
    ViewBuilder silent =
        partial()
            .slot(Given.B, ViewBuilder.silent(Given.T1, SUSPECT, true))
            .slot(Given.W, ViewBuilder.silent(Given.T1, SUSPECT, true));
    Outcome.assertRevoked(silent.decide(), RevokeReason.SILENT);
  }

  @Test
  @DisplayName("R7: the leadership returns to a witness in contact once the cluster is steady")
  void theWitnessLeadsWhenCalm() {
    ViewBuilder onB = calmUnderB();
    assertThat(placed(onB)).contains(new RoleDecision.HandOver(Given.W));
    assertThat(placed(onB.leaderMemory(LeaderMemory.since(Given.NOW)))).isEmpty();
  }

  @Test
  @DisplayName("R7: a witness that transferred the leadership is not asked until its rest is over")
  void aRestingWitnessIsNotAsked() {
    ViewBuilder onB = calmUnderB();
    Duration rest = Given.TIMEOUT.multipliedBy(3);
    assertThat(placed(onB.leaderMemory(LeaderMemory.since(ViewBuilder.ago(rest))))).isEmpty();
  }

  @Test
  @DisplayName("R7: the leadership returns only to a witness, and only while the cluster is steady")
  void onlyAWitnessIsPreferred() {
    List<NodeId> dataFirst = List.of(Given.A, Given.B, Given.W);
    assertThat(LeaderPlacement.decide(calmUnderB().build(), dataFirst)).isEmpty();
    assertThat(placed(calmUnderB().leader(Given.W).contacts(Given.A, Given.B, Given.W))).isEmpty();
    assertThat(placed(calmUnderB().contacts(Given.A))).isEmpty();
    assertThat(placed(calmUnderB().slot(Given.W, ViewBuilder.silent(Given.T1, SUSPECT, true))))
        .isEmpty();
    ViewBuilder switching = calmUnderB().phase(Given.switching());
    assertThat(placed(switching)).isEmpty();
  }

  @Test
  @DisplayName("R7: exactly four election timeouts after the last commit the witness is asked")
  void theWitnessIsAskedAfterFourTimeouts() {
    Duration four = Given.TIMEOUT.multipliedBy(4);
    assertThat(placed(calmUnderB().leaderMemory(LeaderMemory.since(ViewBuilder.ago(four)))))
        .contains(new RoleDecision.HandOver(Given.W));
    assertThat(
            placed(
                calmUnderB()
                    .leaderMemory(LeaderMemory.since(ViewBuilder.ago(four.minusMillis(1))))))
        .isEmpty();
  }

  @Test
  @DisplayName(
      "R7: the leadership moves from the suspect time on, and only while a lease is granted")
  void aLeaderHandsOverFromTheSuspectTimeOn() {
    Duration suspect = Given.LEASE.suspectTime();
    assertThat(placed(partial().leaderMemory(LeaderMemory.since(ViewBuilder.ago(suspect)))))
        .contains(new RoleDecision.HandOver(Given.B));
    for (Phase phase : List.of(Given.revoked(), new Phase.Paused(Optional.of(Given.A)))) {
      assertThat(placed(partial().phase(phase))).as("%s", phase).isEmpty();
    }
    assertThat(placed(partial().leader(Given.A))).as("it is the primary").isEmpty();
  }

  @Test
  @DisplayName("R7: the leadership moves to the primary's node if that is the only contact")
  void theLeadGoesToThePrimarysNodeIfItIsTheOnlyContact() {
    ViewBuilder onlyA = partial().contacts(Given.A).slot(Given.A, ViewBuilder.renewed(Given.T1));
    assertThat(placed(onlyA)).contains(new RoleDecision.HandOver(Given.A));
    ViewBuilder both = partial().slot(Given.A, ViewBuilder.renewed(Given.T1));
    assertThat(placed(both)).contains(new RoleDecision.HandOver(Given.B));
  }

  @Test
  @DisplayName("R7: the leader's last contact is taken from the primary's latest report")
  void theLastContactComesFromThePrimarysLatestReport() {
    ViewBuilder view = ViewBuilder.in(Given.primary());
    NodeReport hearing = ReportBuilder.primary(Given.A).hearing(Given.REVISION.term(), 250).build();
    assertThat(LeaderPlacement.touched(view.build(), hearing))
        .contains(ViewBuilder.ago(Duration.ofMillis(250)));
    NodeReport standby = ReportBuilder.standby(Given.B).hearing(Given.REVISION.term(), 250).build();
    assertThat(LeaderPlacement.touched(view.build(), standby)).isEmpty();
    NodeReport deaf = ReportBuilder.primary(Given.A).deaf().build();
    assertThat(LeaderPlacement.touched(view.build(), deaf)).isEmpty();
    NodeReport another =
        ReportBuilder.primary(Given.A).hearing(Given.T1.revision().term(), 0).build();
    assertThat(LeaderPlacement.touched(view.build(), another)).isEmpty();
    assertThat(LeaderPlacement.touched(view.phase(Given.revoked()).build(), hearing)).isEmpty();
  }

  /** The leader w hears nothing from a, but b receives a's renewals. */
  private static ViewBuilder partial() {
    return ViewBuilder.in(Given.primary())
        .contacts(Given.A, Given.B)
        .slot(Given.B, ViewBuilder.renewed(Given.T1));
  }

  /** b leads, in touch with the primary a and with the witness, which sees a's renewals. */
  private static ViewBuilder calmUnderB() {
    return ViewBuilder.in(Given.primary())
        .leader(Given.B)
        .contacts(Given.A, Given.W)
        .report(ReportBuilder.primary(Given.A))
        .slot(Given.W, ViewBuilder.renewed(Given.T1));
  }

  private static Optional<RoleDecision> placed(ViewBuilder view) {
    List<NodeId> order = List.of(Given.W, Given.A, Given.B);
    return LeaderPlacement.decide(view.build(), order);
  }
}
