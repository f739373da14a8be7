package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.accepted;
import static dev.regent.controller.role.Outcome.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.StateChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("S1, S2: no commit relies on a cascading or a delayed standby")
class S1CascadeTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Member A = Given.member(Given.A);
  private static final Member B = Given.member(Given.B);
  private static final Member C = Given.member(Given.C);
  private static final Member W = Given.member(Given.W);

  @Test
  @DisplayName("S1: a standby leaves the synchronous set before it cascades")
  void aStandbyLeavesTheSynchronousSetBeforeItCascades() {
    for (NodeTags tags : List.of(following(Given.C), late())) {
      ViewBuilder view = serving(A, B.with(tags), C, W).sync(Given.sync(1, Given.B));
      assertThat(through(view, Given.ON_B.node())).as("commits wait for it").isEmpty();
      assertThat(view.decide())
          .isEqualTo(
              new RoleDecision.Propose(
                  new LedgerEvent.SyncSetChanged(SyncSet.ALONE, SyncReason.SET_ASIDE)));
    }
    ViewBuilder free = serving(A, B.with(following(Given.C)), C, W).sync(SyncSet.ALONE);
    assertThat(through(free, Given.B)).contains(Given.C);
  }

  @Test
  @DisplayName(
      "a standby streams from the primary if its upstream is absent, leaving or in maintenance")
  void aStandbyStreamsFromThePrimaryWhileItsUpstreamIsUnusable() {
    Member c = C.with(following(Given.B));
    assertThat(through(serving(A, B, c, W), Given.C)).contains(Given.B);
    assertThat(through(serving(A, B.leaving(true), c, W), Given.C)).isEmpty();
    assertThat(through(serving(A, c, W), Given.C)).isEmpty();
    assertThat(through(serving(A, B.with(resting()), c, W), Given.C)).isEmpty();
    assertThat(through(serving(A, B, C.with(following(Given.A)), W), Given.C)).isEmpty();
  }

  @Test
  @DisplayName("standbys whose upstreams form a cycle stream from the primary")
  void aCircleIsNotFollowed() {
    ViewBuilder circle =
        serving(A, B.with(following(Given.C)), C.with(following(Given.B)), W).sync(SyncSet.ALONE);
    assertThat(through(circle, Given.B)).isEmpty();
    assertThat(through(circle, Given.C)).isEmpty();
  }

  @Test
  @DisplayName("a command that would create a cycle is refused, and one that breaks it is accepted")
  void aCircleIsRefused() {
    RoleView view = serving(A, B, C.with(following(Given.B)), W).build();
    assertThat(refused(view, Given.follows(Given.B, Given.C))).isEqualTo(Kind.CONFLICT);
    assertThat(refused(view, Given.follows(Given.B, Given.B))).isEqualTo(Kind.CONFLICT);
    assertThat(refused(view, Given.follows(Given.B, Given.W))).isEqualTo(Kind.UNKNOWN);
    assertThat(tagged(view, Given.follows(Given.C, Command.SetNode.PRIMARY)))
        .isEqualTo(NodeTags.NONE);
  }

  @Test
  @DisplayName("a priority is accepted only from 0 to 1000")
  void aPriorityOutsideItsRangeIsRefused() {
    RoleView view = serving(A, B, C, W).build();
    for (int priority : List.of(-1, 1001)) {
      assertThat(refused(view, Given.priority(Given.B, priority))).isEqualTo(Kind.INVALID);
    }
    for (int priority : List.of(0, 1000)) {
      assertThat(accepted(view, Given.priority(Given.B, priority)))
          .isEqualTo(new LedgerEvent.NodeTagged(Given.B, priority, NodeTags.NONE, "ann"));
    }
  }

  @Test
  @DisplayName("a cycle is refused even if it is long or passes through the current primary")
  void aLongCircleIsRefused() {
    Member a = A.with(following(Given.B));
    RoleView view = serving(a, B.with(following(Given.C)), C, W).build();
    assertThat(refused(view, Given.follows(Given.C, Given.A))).isEqualTo(Kind.CONFLICT);
  }

  @Test
  @DisplayName(
      "S2: a delayed standby is never a candidate, and a cascading one is judged by its lag")
  void aDelayedStandbyIsNoCandidate() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .mode(ProtectionMode.PERFORMANCE)
            .sync(SyncSet.ALONE)
            .members(A, B.with(late()), W);
    view.report(ReportBuilder.standby(Given.A));
    Phase.Revoked revoked = (Phase.Revoked) view.build().state().phase();
    List<NodeReport> answers = List.of(ReportBuilder.standby(Given.B).build());
    assertThat(GrantDecision.candidates(view.build(), revoked, answers)).isEmpty();
    view.members(A, B.with(following(Given.C)), C, W);
    assertThat(GrantDecision.candidates(view.build(), revoked, answers)).isEqualTo(answers);
  }

  @Test
  @DisplayName("R3: a switchover to a cascading standby is refused")
  void aSwitchoverToACascadingStandbyIsRefused() {
    Command order = new Command.Switchover(Optional.of(Given.C), false, "ann");
    ViewBuilder view =
        serving(A, B, C, W)
            .mode(ProtectionMode.PERFORMANCE)
            .sync(SyncSet.ALONE)
            .confirming(Given.C);
    assertThat(accepted(view.build(), order)).isInstanceOf(LedgerEvent.SwitchoverStarted.class);
    view.members(A, B, C.with(following(Given.B)), W);
    assertThat(refused(view.build(), order)).isEqualTo(Kind.UNFIT);
    view.members(A, B, C.with(late()), W);
    assertThat(refused(view.build(), order)).isEqualTo(Kind.UNFIT);
  }

  @Test
  @DisplayName("the primary cannot be delayed, and a promotion removes the delay")
  void thePrimaryIsNotDelayed() {
    RoleView view = serving(A, B, C, W).build();
    assertThat(refused(view, Given.delay(Given.A, HOUR))).isEqualTo(Kind.CONFLICT);
    assertThat(tagged(view, Given.delay(Given.C, HOUR))).isEqualTo(late());
    RoleView delayed = serving(A, B, C.with(late()), W).build();
    assertThat(refused(delayed, Given.delay(Given.C, HOUR)))
        .as("as it is")
        .isEqualTo(Kind.CONFLICT);
    assertThat(tagged(delayed, Given.delay(Given.C, Duration.ZERO))).isEqualTo(NodeTags.NONE);

    DatabaseState granted =
        ViewBuilder.in(Given.granted()).members(A, B.with(late()), W).build().state();
    DatabaseState promoted =
        StateChange.apply(
            granted,
            Given.revision(9, 99),
            new LedgerEvent.Promoted(Given.T2, Given.TL3, Given.lsn(500), SyncSet.ALONE));
    assertThat(promoted.tags(Given.B)).isEqualTo(NodeTags.NONE);
  }

  @Test
  @DisplayName("protection mode refuses to delay or cascade a standby that commits need")
  void protectionKeepsItsStandby() {
    RoleView view =
        serving(A, B, W).dataNodes(Given.A, Given.B).mode(ProtectionMode.PROTECTION).build();
    assertThat(refused(view, Given.delay(Given.B, HOUR))).isEqualTo(Kind.UNFIT);
  }

  private static ViewBuilder serving(Member... members) {
    return ViewBuilder.in(Given.primary())
        .confirming(Given.B)
        .report(ReportBuilder.standby(Given.B))
        .report(ReportBuilder.standby(Given.C))
        .report(
            ReportBuilder.primary(Given.A)
                .inForce(
                    new NodeReport.Sync(
                        Given.REVISION, new SyncRule(1, List.of(Given.B)), Given.lsn(450))))
        .dataNodes(Given.A, Given.B, Given.C)
        .members(members);
  }

  private static Optional<NodeId> through(ViewBuilder view, NodeId node) {
    Desired desired =
        Instructions.desired(view.build().state(), Given.session(node), Given.REVISION);
    return ((Desired.Follow) desired).through();
  }

  private static NodeTags tagged(RoleView view, Command order) {
    return ((LedgerEvent.NodeTagged) accepted(view, order)).tags();
  }

  private static NodeTags following(NodeId node) {
    return new NodeTags(
        false, false, false, false, Optional.of(node), Optional.empty(), Optional.empty());
  }

  private static NodeTags late() {
    return new NodeTags(
        false, false, false, false, Optional.empty(), Optional.of(HOUR), Optional.empty());
  }

  private static NodeTags resting() {
    return new NodeTags(
        false, false, false, true, Optional.empty(), Optional.empty(), Optional.empty());
  }
}
