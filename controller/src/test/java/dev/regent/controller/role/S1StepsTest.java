package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.hold;
import static dev.regent.controller.role.Outcome.proposed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.SyncPlan;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("S1: each single step of S and k, with two and three standbys")
class S1StepsTest {
  private static final Duration GRACE =
      Given.settings(ProtectionMode.AVAILABILITY, Given.A).timings().standbyGrace();
  private static final Revision PLANNED = Given.revision(3, 15);
  private static final SyncSet BOTH = Given.sync(1, Given.B, Given.C);
  private static final SyncSet TWO = Given.sync(2, Given.B, Given.C);

  @Test
  @DisplayName("S1: with k = 2, the loss of one of two standbys shrinks S at once")
  void losingOneOfTwoRequiredStandbysShrinksTheSetAtOnce() {
    assertThat(proposed(three().wanting(2).sync(TWO).missing(Given.B, GRACE).decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(Given.sync(1, Given.C), SyncReason.STANDBY_LOST));
  }

  @Test
  @DisplayName("S1: with S = {b, c} and k = 1, the loss of one standby leaves k unchanged")
  void losingOneOfTwoAlternativeStandbysKeepsK() {
    LedgerEvent next = proposed(three().sync(BOTH).missing(Given.B, GRACE).decide());
    assertThat(next).isInstanceOf(LedgerEvent.SyncPlanned.class);
  }

  @Test
  @DisplayName("S1: a member without a data directory is lost as soon as its WAL sender is gone")
  void aMemberWithoutItsDirectoryIsLost() {
    ViewBuilder gone =
        serving().missing(Given.B, Duration.ZERO).report(ReportBuilder.standby(Given.B).damaged());
    assertThat(proposed(gone.decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(SyncSet.ALONE, SyncReason.STANDBY_LOST));
  }

  @Test
  @DisplayName("S1: a member that reports itself down still counts while it streams")
  void aStreamingMemberIsNotLost() {
    ViewBuilder streaming =
        serving()
            .confirming(Given.B)
            .report(ReportBuilder.standby(Given.B).status(PostgresStatus.STOPPED));
    assertThat(streaming.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: without a fresh report of the primary nothing changes")
  void withoutThePrimaryNothingChanges() {
    assertThat(ViewBuilder.in(Given.primary()).missing(Given.B, GRACE).decide())
        .isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: a synchronous set that matches the settings does not change")
  void aSetThatIsAsWantedDoesNotChange() {
    assertThat(three().sync(BOTH).confirming(Given.B).decide()).isEqualTo(hold(Reason.STEADY));
    assertThat(three().wanting(2).sync(TWO).confirming(Given.B).decide())
        .isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: k is not raised above the number of standbys")
  void kWaitsForStandbys() {
    ViewBuilder one = serving().wanting(2).report(ReportBuilder.standby(Given.B));
    assertThat(one.confirming(Given.B).decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: with two members, k is not lowered from 2 to the wanted 1 automatically")
  void kIsNotLoweredByItself() {
    assertThat(three().sync(TWO).confirming(Given.B).decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: protection mode keeps S and k = 2 if a member is lost and no standby can join")
  void protectionModeKeepsTheSetIfNoStandbyCanJoin() {
    ViewBuilder protection =
        three().mode(ProtectionMode.PROTECTION).wanting(2).sync(TWO).missing(Given.B, GRACE);
    assertThat(protection.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: one plan adds a standby and raises k if k + |P \\ S| <= j holds")
  void onePlanCanAddAStandbyAndRaiseK() {
    ViewBuilder view = three().wanting(2).confirming(Given.B);
    assertThat(proposed(view.decide())).isEqualTo(new LedgerEvent.SyncPlanned(TWO.rule(), TWO));
  }

  @Test
  @DisplayName("S1: the primary never joins the synchronous set")
  void thePrimaryNeverJoins() {
    ViewBuilder view = serving().confirming(Given.A).confirming(Given.B);
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: a report under the plan's revision or a newer one completes the plan")
  void theReportMayBeNewerThanThePlan() {
    assertThat(proposed(joining(PLANNED, 500).decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(Given.sync(1, Given.B), SyncReason.JOINED));
    assertThat(proposed(joining(Given.revision(3, 16), 500).decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(Given.sync(1, Given.B), SyncReason.JOINED));
  }

  @Test
  @DisplayName("S1: raising k to 2 requires both members to have flushed past x")
  void aRaiseNeedsBothPastX() {
    assertThat(raising(500, 499).decide()).isEqualTo(hold(Reason.STEADY));
    assertThat(proposed(raising(500, 500).decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(TWO, SyncReason.JOINED));
  }

  @Test
  @DisplayName("S1: shrinking waits for k members past x, not for every one of the new S")
  void shrinkingWaitsForKMembers() {
    SyncSet two = Given.sync(1, Given.C, Given.D);
    ViewBuilder view =
        three()
            .dataNodes(Given.A, Given.B, Given.C, Given.D)
            .sync(Given.sync(1, Given.B, Given.C, Given.D))
            .plan(new SyncPlan(PLANNED, two.rule(), two))
            .report(inForce(PLANNED, two, 500).sequence(2))
            .report(at(Given.D, 100));
    assertThat(proposed(view.decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(two, SyncReason.JOINED));
  }

  @Test
  @DisplayName("S1: a member that does not stream this timeline does not count as past x")
  void onlyAStreamingMemberCountsAsPastX() {
    ViewBuilder view = raising(500, 500).report(at(Given.C, 500).notStreaming().sequence(3));
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("S1: a standby that is not consistent does not join")
  void anInconsistentStandbyDoesNotJoin() {
    ViewBuilder view =
        serving()
            .sync(SyncSet.ALONE)
            .report(ReportBuilder.standby(Given.B).inconsistent())
            .confirming(Given.B);
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  private static ViewBuilder raising(long b, long c) {
    return three()
        .wanting(2)
        .sync(BOTH)
        .plan(new SyncPlan(PLANNED, TWO.rule(), TWO))
        .report(inForce(PLANNED, TWO, 500).sequence(2))
        .report(at(Given.B, b).replayed(100).sequence(2))
        .report(at(Given.C, c).replayed(100).sequence(2));
  }

  private static ViewBuilder joining(Revision obeyed, long x) {
    SyncSet b = Given.sync(1, Given.B);
    return ViewBuilder.in(Given.primary())
        .sync(SyncSet.ALONE)
        .plan(new SyncPlan(PLANNED, b.rule(), b))
        .report(inForce(obeyed, b, x))
        .report(ReportBuilder.standby(Given.B));
  }

  private static ReportBuilder inForce(Revision obeyed, SyncSet set, long x) {
    return ReportBuilder.primary(Given.A)
        .inForce(new NodeReport.Sync(obeyed, set.rule(), Given.lsn(x)));
  }

  private static ReportBuilder at(NodeId node, long lsn) {
    return ReportBuilder.standby(node).at(Given.at(Given.TL2, lsn));
  }

  private static ViewBuilder serving() {
    return ViewBuilder.in(Given.primary()).report(ReportBuilder.primary(Given.A));
  }

  /** S = {b}, k = 1, and c keeps up as well. */
  private static ViewBuilder three() {
    return serving()
        .dataNodes(Given.A, Given.B, Given.C)
        .report(ReportBuilder.standby(Given.B))
        .report(ReportBuilder.standby(Given.C))
        .confirming(Given.C);
  }
}
