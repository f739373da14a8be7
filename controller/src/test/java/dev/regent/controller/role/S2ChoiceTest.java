package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.granted;
import static dev.regent.controller.role.Outcome.hold;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.GrantCandidate;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("S2: the choice among equal candidates, and what the grant records")
class S2ChoiceTest {
  private static final Duration LATE = Duration.ofSeconds(2);
  private static final Duration WAIT =
      Given.settings(ProtectionMode.AVAILABILITY, Given.A).timings().candidateWait();
  private static final Set<RevokeReason> FAILED =
      EnumSet.of(
          RevokeReason.PROMOTION_FAILED,
          RevokeReason.POSTGRES_DOWN,
          RevokeReason.POSTGRES_UNRESPONSIVE,
          RevokeReason.POSTGRES_STALLED,
          RevokeReason.OPERATOR,
          RevokeReason.SWITCHOVER);

  @Test
  @DisplayName("S2: at equal LSN the higher priority wins, and then the first name")
  void aTieIsDecidedByPriorityAndThenByName() {
    ViewBuilder equal =
        three(Given.revoked())
            .report(ReportBuilder.answer(Given.B))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(equal.decide()).holder()).isEqualTo(Given.ON_B);
    assertThat(granted(equal.preferring(Given.C).decide()).holder()).isEqualTo(Given.ON_C);
  }

  @Test
  @DisplayName("L6: of nodes with empty directories, the one with the higher priority bootstraps")
  void priorityDecidesWhichNodeCreatesTheDatabase() {
    ViewBuilder empty =
        ViewBuilder.vacant()
            .report(ReportBuilder.empty(Given.A))
            .report(ReportBuilder.empty(Given.B))
            .preferring(Given.B);
    assertThat(Outcome.proposed(empty.decide()))
        .isEqualTo(new LedgerEvent.BootstrapStarted(Given.B));
  }

  @Test
  @DisplayName("S2: a node that has just failed is chosen last, even if it is further ahead")
  void aNodeThatJustFailedIsChosenLast() {
    for (RevokeReason reason : RevokeReason.values()) {
      ViewBuilder view =
          three(Given.revoked(reason))
              .sync(Given.sync(1, Given.B))
              .report(ReportBuilder.answer(Given.A).at(Given.at(Given.TL2, 501)))
              .report(ReportBuilder.answer(Given.B));
      NodeId taken = granted(view.decide()).holder().node();
      assertThat(taken).as("%s", reason).isEqualTo(FAILED.contains(reason) ? Given.B : Given.A);
      ViewBuilder alone = three(Given.revoked(reason)).report(ReportBuilder.answer(Given.A));
      assertThat(granted(alone.decide()).holder()).as("%s", reason).isEqualTo(Given.ON_A);
    }
  }

  @Test
  @DisplayName("S2: a failed candidate is chosen again if it alone may have every commit")
  void aFailedGranteeThatMayAloneHaveEveryCommitIsChosen() {
    for (RevokeReason reason : RevokeReason.values()) {
      ViewBuilder ahead =
          three(neverPromoted(reason, Optional.empty()))
              .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 501)))
              .report(ReportBuilder.answer(Given.C));
      assertThat(granted(ahead.decide()).holder()).as("%s", reason).isEqualTo(Given.ON_B);
      ViewBuilder equal =
          three(neverPromoted(reason, Optional.empty()))
              .report(ReportBuilder.answer(Given.B))
              .report(ReportBuilder.answer(Given.C));
      assertThat(granted(equal.decide()).holder()).as("%s", reason).isEqualTo(Given.ON_C);
      ViewBuilder preferred =
          three(neverPromoted(reason, Optional.of(Given.C)))
              .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 501)))
              .report(ReportBuilder.answer(Given.C));
      assertThat(granted(preferred.decide()).holder()).as("%s", reason).isEqualTo(Given.ON_B);
    }
  }

  @Test
  @DisplayName("S2: a failed candidate is skipped if enough other members have answered")
  void aFailedGranteeIsSkippedIfEnoughOthersAnswered() {
    ViewBuilder view =
        ViewBuilder.in(neverPromoted(RevokeReason.PROMOTION_FAILED, Optional.empty()))
            .dataNodes(Given.A, Given.B, Given.C)
            .sync(Given.sync(2, Given.B, Given.C))
            .asked(LATE)
            .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 501)))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_C);
  }

  @Test
  @DisplayName("L6: the first node ever granted is chosen again while it is ahead of the others")
  void theFirstGranteeIsNotPassedOver() {
    ViewBuilder view =
        ViewBuilder.vacant()
            .phase(Given.revoked(RevokeReason.PROMOTION_FAILED))
            .asked(LATE)
            .report(ReportBuilder.answer(Given.A).at(Given.at(Given.TL2, 501)))
            .report(ReportBuilder.answer(Given.B));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_A);
  }

  @Test
  @DisplayName("S2, S3: the preferred node must be a candidate, unless data loss was accepted")
  void thePreferredOneMustBeACandidate() {
    ViewBuilder view =
        three(preferring(Given.C, false))
            .sync(Given.sync(1, Given.B))
            .report(ReportBuilder.answer(Given.C));
    assertThat(view.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    ViewBuilder accepted =
        three(preferring(Given.C, true))
            .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 900)))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(accepted.decide()).holder()).isEqualTo(Given.ON_C);
    assertThat(granted(accepted.decide()).reason()).isEqualTo(GrantReason.DATA_LOSS_ACCEPTED);
  }

  @Test
  @DisplayName("S3: a grant in the synchronous modes reports no data loss")
  void nothingIsLostInTheSynchronousModes() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .asked(LATE)
            .reportAged(
                ReportBuilder.primary(Given.A).at(Given.at(Given.TL2, 900)), Duration.ofSeconds(9))
            .report(ReportBuilder.answer(Given.B));
    assertThat(granted(view.decide()).bytesPossiblyLost()).isZero();
  }

  @Test
  @DisplayName("S2: the grant lists the nodes that answered, and which of them were candidates")
  void theGrantListsTheAnswers() {
    ViewBuilder view =
        three(Given.revoked())
            .sync(Given.sync(1, Given.B))
            .report(ReportBuilder.answer(Given.B))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(view.decide()).considered())
        .containsExactly(
            new GrantCandidate(Given.B, Given.at(Given.TL2, 500), true),
            new GrantCandidate(Given.C, Given.at(Given.TL2, 500), false));
  }

  @Test
  @DisplayName("S2: the wait for a known member ends after the configured time")
  void theWaitForAKnownMemberEndsAfterTheConfiguredTime() {
    assertThat(waiting(WAIT.minusMillis(1)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(granted(waiting(WAIT).decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("S2: the leader waits for a reachable chosen node until it would count as lost")
  void theChosenOneIsWaitedForLonger() {
    RoleView view = chosen(WAIT, Duration.ZERO).build();
    Duration suspect = view.lease().suspectTime();
    Duration outOfTouch = view.election().electionTimeout().plusMillis(1);
    assertThat(chosen(suspect.minusMillis(1), Duration.ZERO).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(granted(chosen(suspect, Duration.ZERO).decide()).holder()).isEqualTo(Given.ON_B);
    assertThat(granted(chosen(WAIT, outOfTouch).decide()).holder()).isEqualTo(Given.ON_B);
  }

  @ParameterizedTest
  @EnumSource(names = {"DYING", "STOPPED", "STARTING"})
  @DisplayName("S2: the leader waits for a restarting server only if it is the requested target")
  void aRestartingTargetIsWaitedFor(PostgresStatus status) {
    ReportBuilder restarting = ReportBuilder.standby(Given.C).status(status);
    Phase toC = preferring(Given.C, false);
    Duration suspect = bAnswered(toC, WAIT).build().lease().suspectTime();
    assertThat(bAnswered(toC, suspect.minusMillis(1)).report(restarting).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    assertThat(granted(bAnswered(toC, suspect).report(restarting).decide()).holder())
        .isEqualTo(Given.ON_B);
    ViewBuilder failover = bAnswered(Given.revoked(), Duration.ZERO).report(restarting);
    assertThat(granted(failover.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName(
      "S2: the leader waits only for members of S, or for all standbys in performance mode")
  void onlyMembersAreWaitedFor() {
    ViewBuilder outside = waiting(Duration.ZERO).sync(Given.sync(1, Given.B));
    assertThat(granted(outside.decide()).holder()).isEqualTo(Given.ON_B);
    ViewBuilder asynchronous =
        waiting(Duration.ZERO).mode(ProtectionMode.PERFORMANCE).sync(SyncSet.ALONE);
    assertThat(asynchronous.decide()).isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S2: a last promoted node that is also in S counts as one candidate")
  void theLastPromotedInSCountsOnce() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .sync(Given.sync(1, Given.A))
            .asked(LATE)
            .report(ReportBuilder.answer(Given.A));
    assertThat(
            GrantDecision.candidates(
                view.build(), Given.revoked(), List.of(ReportBuilder.answer(Given.A).build())))
        .hasSize(1);
  }

  @Test
  @DisplayName(
      "L6: a first grant without a promotion needs an answer from its holder or from all nodes")
  void neverPromotedNeedsItsHolderOrEverybody() {
    assertThat(granted(first().report(ReportBuilder.answer(Given.A)).decide()).holder())
        .isEqualTo(Given.ON_A);
    assertThat(first().report(ReportBuilder.answer(Given.B)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
    ViewBuilder complete =
        first().report(ReportBuilder.answer(Given.B)).report(ReportBuilder.empty(Given.A));
    assertThat(granted(complete.decide()).holder()).isEqualTo(Given.ON_B);
    assertThat(
            first()
                .report(ReportBuilder.answer(Given.B))
                .report(ReportBuilder.standby(Given.A))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  @DisplayName("S3: the lag of a standby on an older timeline counts from the fork")
  void theLagCountsFromTheFork() {
    assertThat(performance(new TimelineId(1), 250)).as("before the fork").isEqualTo(130);
    assertThat(performance(new TimelineId(1), 900)).as("past the fork").isEqualTo(80);
    assertThat(performance(new TimelineId(1), 300)).as("at the fork").isEqualTo(80);
    assertThat(performance(Given.TL2, 400)).as("ahead").isZero();
    assertThat(performance(Given.TL3, 370)).as("of a later one").isEqualTo(Long.MAX_VALUE);
  }

  @Test
  @DisplayName("S3: before any promotion nothing can be lost")
  void beforeAnyPromotionNothingIsLost() {
    assertThat(Candidates.lag(ViewBuilder.vacant().build(), ReportBuilder.answer(Given.B).build()))
        .isZero();
  }

  @Test
  @DisplayName(
      "S2: the last promoted node may be on the later timeline of an uncommitted promotion")
  void theLastPromotedMayBeOnALaterTimeline() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .sync(SyncSet.ALONE)
            .asked(LATE)
            .report(ReportBuilder.answer(Given.A).at(Given.at(Given.TL3, 500)));
    assertThat(granted(view.decide()).reason()).isEqualTo(GrantReason.LAST_PROMOTED);
    ViewBuilder equal =
        ViewBuilder.in(Given.revoked())
            .sync(SyncSet.ALONE)
            .asked(LATE)
            .report(ReportBuilder.answer(Given.A).at(Given.at(Given.TL2, 300)));
    assertThat(granted(equal.decide()).holder()).isEqualTo(Given.ON_A);
  }

  @Test
  @DisplayName(
      "S2: a report of another system or timeline does not disqualify the last promoted node")
  void onlyItsOwnTimelineCounts() {
    assertThat(granted(lonely(ReportBuilder.standby(Given.B).system(Given.FOREIGN))).holder())
        .isEqualTo(Given.ON_A);
    assertThat(
            granted(lonely(ReportBuilder.standby(Given.B).at(Given.at(Given.TL3, 900)))).holder())
        .isEqualTo(Given.ON_A);
  }

  @Test
  @DisplayName("S3: a position on another timeline than the last promoted one gives no lag")
  void aPositionOfAnotherTimelineTellsNoLag() {
    RoleView view =
        ViewBuilder.in(Given.revoked())
            .mode(ProtectionMode.PERFORMANCE)
            .report(ReportBuilder.primary(Given.A).at(Given.at(Given.TL3, 380)))
            .build();
    assertThat(Candidates.lag(view, ReportBuilder.answer(Given.B).build()))
        .isEqualTo(Long.MAX_VALUE);
  }

  /** Node a was promoted last and has answered. Node b is far ahead and has not. */
  private static RoleDecision lonely(ReportBuilder other) {
    return ViewBuilder.in(Given.revoked())
        .sync(SyncSet.ALONE)
        .asked(LATE)
        .report(ReportBuilder.answer(Given.A))
        .report(other.replayed(900))
        .decide();
  }

  /** The primary is known at TL2 380, which forked off at 300. */
  private static long performance(TimelineId timeline, long lsn) {
    RoleView view =
        ViewBuilder.in(Given.revoked())
            .mode(ProtectionMode.PERFORMANCE)
            .report(ReportBuilder.primary(Given.A).at(Given.at(Given.TL2, 380)))
            .build();
    return Candidates.lag(view, ReportBuilder.answer(Given.B).at(Given.at(timeline, lsn)).build());
  }

  /** Node b has answered. Node c has reported earlier, but has not answered. */
  private static ViewBuilder waiting(Duration age) {
    return bAnswered(Given.revoked(), age).report(ReportBuilder.standby(Given.C));
  }

  /** Like {@link #waiting}, but c is the preferred node and has been silent for this long. */
  private static ViewBuilder chosen(Duration age, Duration silence) {
    return bAnswered(preferring(Given.C, false), age)
        .reportAged(ReportBuilder.standby(Given.C), silence);
  }

  private static ViewBuilder bAnswered(Phase phase, Duration age) {
    return ViewBuilder.in(phase)
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(Given.sync(2, Given.B, Given.C))
        .asked(age)
        .reportAged(
            ReportBuilder.primary(Given.A).at(Given.at(Given.TL2, 500)), Duration.ofSeconds(9))
        .report(ReportBuilder.answer(Given.B));
  }

  /** Node a got the very first grant, which was revoked before its promotion was committed. */
  private static ViewBuilder first() {
    return ViewBuilder.vacant().phase(Given.revoked()).asked(LATE);
  }

  private static Phase.Revoked preferring(NodeId node, boolean acceptDataLoss) {
    return new Phase.Revoked(
        Given.T1, Given.ON_A, RevokeReason.OPERATOR, Optional.of(node), false, acceptDataLoss);
  }

  /** b was granted after a, and did not promote. */
  private static Phase.Revoked neverPromoted(RevokeReason reason, Optional<NodeId> preferred) {
    return new Phase.Revoked(Given.T2, Given.ON_B, reason, preferred, false, false);
  }

  private static ViewBuilder three(Phase phase) {
    return ViewBuilder.in(phase)
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(Given.sync(1, Given.B, Given.C))
        .asked(LATE);
  }
}
