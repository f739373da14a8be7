package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.view.history.OperationView;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.SiteRules;
import dev.regent.controller.role.command.SwitchoverRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.site.SiteReport;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("X2: which node becomes the primary when a site takes over")
class X2TakeOverTest {
  private static final Phase STANDBY = new Phase.Standby(Optional.empty(), Optional.empty());
  private static final WalPosition END = Given.at(new TimelineId(4), 500);

  /** Site 1, which follows site 2 on timeline 4. */
  private static final SiteState FOLLOWING =
      new SiteState(1, 2, Optional.empty(), Optional.empty(), END.timeline());

  private static final SiteState GIVEN =
      new SiteState(1, 3, Optional.empty(), Optional.of(END), END.timeline());

  @Test
  void noNodeIsGrantedWhileTheOtherSiteIsActiveOrItsLastWalIsMissing() {
    assertThat(decide(FOLLOWING, at(Given.A, 4, 500)))
        .isEqualTo(new RoleDecision.Hold(Reason.STEADY));
    assertThat(decide(GIVEN, at(Given.A, 4, 499), at(Given.B, 5, 900)))
        .isEqualTo(new RoleDecision.Hold(Reason.WAITING_FOR_LAST_WAL));
  }

  @Test
  void noNodeIsGrantedWhileOneMayStillFollowTheOtherSite() {
    ReportBuilder late = at(Given.B, 4, 500).obeying(Given.revision(3, 16));
    assertThat(decide(FOLLOWING.forced(), at(Given.A, 4, 500), late))
        .isInstanceOf(RoleDecision.Hold.class);
  }

  @Test
  void aDivergedNodeIsSkippedAndTheGrantUsesATimelineOfThisSite() {
    for (SiteState site : List.of(GIVEN, FOLLOWING.forced())) {
      var grant =
          (LedgerEvent.PrimaryGranted)
              ((RoleDecision.Propose) decide(site, at(Given.A, 4, 500), at(Given.B, 5, 900)))
                  .event();

      assertThat(grant.holder().node()).isEqualTo(Given.A);
      assertThat(grant.timeline()).isEqualTo(new TimelineId(7));
    }
  }

  @Test
  void takingAMoveBackWaitsForTheLastPrimaryUntilItIsForcedAgain() {
    SiteState back = GIVEN.handingOver(Given.at(new TimelineId(5), 900)).forced();

    assertThat(decide(back, at(Given.B, 5, 800))).isInstanceOf(RoleDecision.Hold.class);
    assertThat(decide(back.forced(), at(Given.B, 5, 800))).isInstanceOf(RoleDecision.Propose.class);
  }

  @Test
  void aMoveNeedsATargetThatStreamsAndIsNotFarBehind() {
    ReportBuilder primary =
        ReportBuilder.primary(Given.A)
            .at(Given.at(Given.TL2, SwitchoverRules.MAX_SWITCHOVER_LAG_BYTES + 500));
    assertThat(move(primary, Given.C).toString()).contains("does not stream");
    assertThat(move(primary.sender(Given.C, 499), Given.C).toString()).contains("bytes behind");
    assertThat(move(primary.sender(Given.D, 500), Given.D))
        .isInstanceOf(CommandRules.Verdict.Do.class);
  }

  @Test
  void aMoveIsDoneWhicheverNodeTakesOverButNotByForce() {
    SiteState following =
        new SiteState(
            1,
            4,
            Optional.of(new SiteReport.Primary(Given.C, END)),
            Optional.empty(),
            END.timeline());
    assertThat(moveToD(GIVEN, GIVEN.handingOver(END))).isEqualTo("running");
    assertThat(moveToD(GIVEN, GIVEN.handingOver(END), following)).isEqualTo("done");
    assertThat(moveToD(GIVEN, following)).isEqualTo("failed");
  }

  @Test
  @DisplayName("X3: a forced takeover reports the data loss, and takes an epoch only with consent")
  void forceNeedsConsent() {
    RoleView view = ViewBuilder.in(STANDBY).site(FOLLOWING).report(at(Given.A, 4, 500)).build();
    assertThat(CommandRules.decide(view, new Command.Failover(Optional.empty(), false, "ann")))
        .isInstanceOf(CommandRules.Verdict.Refuse.class)
        .asString()
        .contains(END + " is lost");
    assertThat(
            site(CommandRules.decide(view, new Command.Failover(Optional.empty(), true, "ann")))
                .isActive())
        .isTrue();
  }

  @Test
  @DisplayName("X3: a configuration file cannot give a cluster a higher epoch than another one's")
  void aServingClusterCanBeginOnlyAsSiteOne() {
    assertThat(site(begin(ViewBuilder.in(Given.primary()), 1)).epoch()).isEqualTo(1);
    assertThat(site(begin(ViewBuilder.vacant(), 2)).epoch()).isZero();
    assertThat(begin(ViewBuilder.in(Given.primary()), 2))
        .isInstanceOf(CommandRules.Verdict.Refuse.class);
  }

  private static CommandRules.Verdict begin(ViewBuilder view, int number) {
    return CommandRules.decide(
        view.siteInFile(number).build(), new Command.RecordSite(Optional.empty(), "a"));
  }

  private static SiteState site(CommandRules.Verdict verdict) {
    return ((LedgerEvent.SiteChanged) ((CommandRules.Verdict.Do) verdict).event()).site();
  }

  private static CommandRules.Verdict move(ReportBuilder primary, NodeId target) {
    return SiteRules.switchover(
        ViewBuilder.in(Given.primary()).site(GIVEN).report(primary).build(),
        Given.primary(),
        new Command.Switchover(Optional.of(target), false, "ann"));
  }

  /** Returns the operation's status after these states of the site. */
  private static String moveToD(SiteState... sites) {
    List<Entry> history = new ArrayList<>();
    for (SiteState site : sites) {
      LedgerEvent event =
          history.isEmpty()
              ? new LedgerEvent.SwitchoverStarted(Given.D, false, "ann")
              : new LedgerEvent.SiteChanged(site, Optional.empty(), "heard");
      history.addFirst(
          new Entry(
              Given.revision(3, 21 + history.size()),
              Given.revision(3, 20 + history.size()),
              event,
              ViewBuilder.in(history.isEmpty() ? Given.switching() : STANDBY).site(site).state(),
              Given.WALL,
              Optional.empty(),
              Optional.empty()));
    }
    return OperationView.of(history.getLast().revision(), history).orElseThrow().state();
  }

  private static ReportBuilder at(NodeId node, int timeline, long position) {
    return ReportBuilder.standby(node).at(Given.at(new TimelineId(timeline), position));
  }

  private static RoleDecision decide(SiteState site, ReportBuilder... reports) {
    ViewBuilder view = ViewBuilder.in(STANDBY).site(site);
    Stream.of(reports).forEach(view::report);
    return view.decide();
  }
}
