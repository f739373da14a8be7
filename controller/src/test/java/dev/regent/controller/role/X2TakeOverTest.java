package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SiteState;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("X2: which node a site takes over with")
class X2TakeOverTest {
  private static final WalPosition END = Given.at(new TimelineId(4), 500);

  /** Site 1, which follows site 2 on timeline 4. */
  private static final SiteState FOLLOWING =
      new SiteState(1, 2, Optional.empty(), Optional.empty(), END.timeline());

  private static final SiteState GIVEN =
      new SiteState(1, 3, Optional.empty(), Optional.of(END), END.timeline());

  @Test
  void nobodyWhileTheOtherIsActiveOrTheEndIsMissing() {
    assertThat(decide(FOLLOWING, at(Given.A, 4, 500)))
        .isEqualTo(new RoleDecision.Hold(Reason.STEADY));
    assertThat(decide(GIVEN, at(Given.A, 4, 499), at(Given.B, 5, 900)))
        .isEqualTo(new RoleDecision.Hold(Reason.WAITING_FOR_LAST_WAL));
  }

  @Test
  void notOneThatWentOnByItselfAndOnATimelineOfThisSite() {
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

  private static ReportBuilder at(NodeId node, int timeline, long position) {
    return ReportBuilder.standby(node).at(Given.at(new TimelineId(timeline), position));
  }

  private static RoleDecision decide(SiteState site, ReportBuilder... reports) {
    ViewBuilder view =
        ViewBuilder.in(new Phase.Standby(Optional.empty(), Optional.empty())).site(site);
    Stream.of(reports).forEach(view::report);
    return view.decide();
  }
}
