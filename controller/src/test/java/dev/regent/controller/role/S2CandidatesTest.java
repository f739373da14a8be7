package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.granted;
import static dev.regent.controller.role.Outcome.hold;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("S2: which nodes are candidates, and which candidate wins")
class S2CandidatesTest {
  private static final Duration LATE = Duration.ofSeconds(2);

  @Test
  @DisplayName("S2: a member of S is promoted once |S| - k + 1 members have answered")
  void theAnswerOfTheOnlySynchronousStandbyIsEnough() {
    var grant = granted(revoked().report(ReportBuilder.answer(Given.B)).decide());
    assertThat(grant.holder()).isEqualTo(Given.ON_B);
    assertThat(grant.reason()).isEqualTo(GrantReason.BEST_CANDIDATE);
  }

  @Test
  @DisplayName("S2: with S = {b, c} and k = 1, one answer is not enough")
  void tooFewAnswersAreNotEnough() {
    ViewBuilder view = three().report(ReportBuilder.answer(Given.B));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(
            granted(
                    view.report(ReportBuilder.answer(Given.C).at(Given.at(Given.TL2, 501)))
                        .decide())
                .holder())
        .isEqualTo(Given.ON_C);
  }

  @Test
  @DisplayName("S2: with S = {b, c} and k = 2, either standby has every commit")
  void withTwoConfirmationsOneAnswerIsEnough() {
    ViewBuilder view =
        three().sync(Given.sync(2, Given.B, Given.C)).report(ReportBuilder.answer(Given.B));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: a standby outside S is not a candidate (trace 1)")
  void aStandbyOutsideTheSynchronousSetIsNoCandidate() {
    ViewBuilder view = three().sync(Given.sync(1, Given.B)).report(ReportBuilder.answer(Given.C));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S1: no standby can be promoted while k = 0")
  void noStandbyIsPromotableWhileKIsZero() {
    assertThat(revoked().sync(SyncSet.ALONE).report(ReportBuilder.answer(Given.B)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S2: the last promoted node needs no other answer (trace 13)")
  void theLastPromotedNeedsNoOtherAnswer() {
    var grant =
        granted(revoked().sync(SyncSet.ALONE).report(ReportBuilder.answer(Given.A)).decide());
    assertThat(grant.holder()).isEqualTo(Given.ON_A);
    assertThat(grant.reason()).isEqualTo(GrantReason.LAST_PROMOTED);
  }

  @Test
  @DisplayName(
      "S2: the last promoted node is no candidate if it was rewound or is before its promotion")
  void theLastPromotedWithoutItsWalIsNoCandidate() {
    ViewBuilder alone = revoked().sync(SyncSet.ALONE);
    assertThat(alone.report(ReportBuilder.answer(Given.A).damaged()).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(
            revoked()
                .sync(SyncSet.ALONE)
                .report(ReportBuilder.answer(Given.A).at(Given.at(new TimelineId(1), 900)))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_ACKNOWLEDGED_WAL));
    assertThat(
            revoked()
                .sync(SyncSet.ALONE)
                .report(ReportBuilder.answer(Given.A).at(Given.at(Given.TL2, 299)))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_ACKNOWLEDGED_WAL));
  }

  @Test
  @DisplayName("S2: the last promoted node is no candidate while a report on its timeline is ahead")
  void theLastPromotedBehindAReportIsNoCandidate() {
    ViewBuilder view = behindStandby().sync(SyncSet.ALONE);
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED", "STARTING", "DYING", "UNRESPONSIVE"})
  @DisplayName("S2: a node that was ahead still counts while its server reports no position")
  void aStandbyThatRestartsIsStillAhead(PostgresStatus status) {
    ViewBuilder view = behindStandby().report(withoutPosition(status));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));

    view.report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 501)).sequence(3));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: a node that was ahead no longer counts once its directory is gone or replaced")
  void aPositionEndsWithItsDirectory() {
    for (ReportBuilder report :
        List.of(
            ReportBuilder.empty(Given.B).sequence(2),
            withoutPosition(PostgresStatus.STOPPED).damaged())) {
      assertThat(granted(behindStandby().report(report).decide()).holder()).isEqualTo(Given.ON_A);
    }
  }

  /** The last promoted node, a, has answered with less WAL than b has reported. */
  private static ViewBuilder behindStandby() {
    return revoked()
        .reportAged(
            ReportBuilder.standby(Given.B).at(Given.at(Given.TL2, 501)), LATE.multipliedBy(9))
        .report(ReportBuilder.answer(Given.A));
  }

  private static ReportBuilder withoutPosition(PostgresStatus status) {
    return ReportBuilder.standby(Given.B).status(status).at(WalPosition.NONE).sequence(2);
  }

  @Test
  @DisplayName("S2: an answer counts only from a consistent, intact standby in recovery")
  void onlyAConsistentIntactStandbysAnswerCounts() {
    assertThat(revoked().report(ReportBuilder.answer(Given.B).inconsistent()).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(revoked().report(ReportBuilder.answer(Given.B).damaged()).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(
            revoked().report(ReportBuilder.answer(Given.B).status(PostgresStatus.PRIMARY)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S2: a report that does not answer the current round is not a promise")
  void onlyAnAnswerToThisRoundIsAPromise() {
    assertThat(revoked().report(ReportBuilder.standby(Given.B)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(
            revoked()
                .report(ReportBuilder.standby(Given.B).cut(Given.REVISION, ViewBuilder.ROUND - 1))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(
            revoked()
                .report(
                    ReportBuilder.standby(Given.B).cut(Given.revision(3, 16), ViewBuilder.ROUND))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S2: reports are requested only after the wait has ended")
  void reportsAreAskedForAfterTheWait() {
    ViewBuilder view = ViewBuilder.in(Given.revoked()).report(ReportBuilder.answer(Given.B));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_SLOTS));
    assertThat(view.slotsFree().decide()).isEqualTo(new RoleDecision.AskReports());
  }

  @Test
  @DisplayName(
      "S2: candidates are ranked by the last record's timeline, then position, then priority")
  void theHighestTimelineWins() {
    ViewBuilder view =
        three()
            .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL3, 400)))
            .report(ReportBuilder.answer(Given.C).at(Given.at(Given.TL2, 900)));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: the higher of the flushed and the replayed position counts")
  void theHigherOfTheFlushedAndReplayedPositionsCounts() {
    ViewBuilder view =
        three()
            .report(ReportBuilder.answer(Given.B).replayed(502))
            .report(ReportBuilder.answer(Given.C).at(Given.at(Given.TL2, 501)));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: the leader waits a limited time for a member that may be further ahead")
  void aBetterOneIsWaitedForAWhile() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .dataNodes(Given.A, Given.B, Given.C)
            .sync(Given.sync(2, Given.B, Given.C))
            .asked(Duration.ZERO)
            .report(ReportBuilder.answer(Given.B))
            .report(ReportBuilder.standby(Given.C));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(granted(view.asked(LATE).decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: the preferred node is promoted only if no other node is ahead of it")
  void thePreferredOneMustNotBeBehind() {
    Phase preferC =
        new Phase.Revoked(
            Given.T1, Given.ON_A, RevokeReason.SWITCHOVER, Optional.of(Given.C), false, false);
    ViewBuilder view =
        in(preferC)
            .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 501)))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
    view.report(ReportBuilder.answer(Given.C).at(Given.at(Given.TL2, 501)).sequence(2));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_C);
    assertThat(granted(view.decide()).reason()).isEqualTo(GrantReason.CHOSEN);
  }

  @Test
  @DisplayName("D2: a node with another system identifier is no candidate, however far ahead")
  void aForeignDatabaseIsNoCandidate() {
    assertThat(
            revoked()
                .report(
                    ReportBuilder.answer(Given.B)
                        .system(Given.FOREIGN)
                        .at(Given.at(Given.TL3, 900)))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  private static ViewBuilder revoked() {
    return ViewBuilder.in(Given.revoked()).asked(LATE);
  }

  private static ViewBuilder three() {
    return in(Given.revoked());
  }

  private static ViewBuilder in(Phase phase) {
    return ViewBuilder.in(phase)
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(Given.sync(1, Given.B, Given.C))
        .asked(LATE);
  }
}
