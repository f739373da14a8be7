package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.accepted;
import static dev.regent.controller.role.Outcome.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.NodeTask;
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
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("S1, S2: no commit relies on a standby that is in maintenance or about to restart")
class S1SetAsideTest {
  private static final NodeTags NEVER_PRIMARY =
      new NodeTags(true, false, false, false, Optional.empty(), Optional.empty(), Optional.empty());
  private static final NodeTags MAINTENANCE =
      new NodeTags(false, false, false, true, Optional.empty(), Optional.empty(), Optional.empty());
  private static final NodeTask RESTART =
      new NodeTask(NodeTask.Kind.RESTART, Given.REVISION, Optional.empty());

  private static final Member A = Given.member(Given.A);
  private static final Member B = Given.member(Given.B);
  private static final Member W = Given.member(Given.W);

  @Test
  @DisplayName("S1: a standby leaves the synchronous set before it stops, so that no write waits")
  void aStandbyLeavesTheSynchronousSetBeforeItStops() {
    Member restarting = B.with(Optional.of(RESTART));
    ViewBuilder view = confirmed().members(A, restarting, W);
    assertThat(Instructions.task(view.build().state(), Given.B)).isEmpty();
    Member copying =
        B.with(Optional.of(new NodeTask(NodeTask.Kind.COPY, Given.REVISION, Optional.empty())));
    DatabaseState counted = confirmed().members(A, copying, W).build().state();
    assertThat(Instructions.task(counted, Given.B)).as("S2: nor is it copied").isEmpty();
    assertThat(view.decide())
        .isEqualTo(
            new RoleDecision.Propose(
                new LedgerEvent.SyncSetChanged(SyncSet.ALONE, SyncReason.SET_ASIDE)));
    assertThat(Instructions.task(view.sync(SyncSet.ALONE).build().state(), Given.B))
        .contains(RESTART);
  }

  @Test
  @DisplayName("I8: in protection mode a restart does not wait for a standby that is also to stop")
  void twoRestartsDoNotWaitForEachOther() {
    Member c = Given.member(Given.C);
    Member restarting = B.with(Optional.of(RESTART));
    ViewBuilder view = protectedByBoth();
    assertThat(Instructions.task(view.members(A, restarting, c, W).build().state(), Given.B))
        .isEmpty();
    view.members(A, restarting, c.with(Optional.of(RESTART)), W);
    assertThat(Instructions.task(view.build().state(), Given.B)).contains(RESTART);
  }

  @Test
  @DisplayName("M9: in protection mode the last standby that can be synchronous is not removed")
  void aStandbyThatIsSetAsideIsNoReplacement() {
    Member c = Given.member(Given.C);
    Command remove = new Command.RemoveNode(Given.B, "ann");
    assertThat(accepted(protectedByBoth().members(A, B, c, W).build(), remove))
        .isEqualTo(new LedgerEvent.NodeLeaving(Given.B, "ann"));
    assertThat(refused(protectedByBoth().members(A, B, c.with(MAINTENANCE), W).build(), remove))
        .isEqualTo(Kind.UNFIT);
  }

  private static ViewBuilder protectedByBoth() {
    return ViewBuilder.in(Given.primary())
        .mode(ProtectionMode.PROTECTION)
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(new SyncSet(List.of(Given.B, Given.C), 1));
  }

  @Test
  @DisplayName("S1: a standby rejoins the synchronous set only when its task is done")
  void aStandbyRejoinsTheSynchronousSetAfterItsTask() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .sync(SyncSet.ALONE)
            .confirming(Given.B)
            .report(ReportBuilder.standby(Given.B))
            .report(primary(SyncRule.NONE));
    view.members(A, B.with(Optional.of(RESTART)), W);
    assertThat(view.decide()).isInstanceOf(RoleDecision.Hold.class);
    view.members(A, B, W);
    assertThat(view.decide()).isInstanceOf(RoleDecision.Propose.class);
  }

  @Test
  void aTaskEndsWhenTheAgentReportsThatVeryTask() {
    ViewBuilder view = confirmed().members(A, B.with(Optional.of(RESTART)), W);
    view.report(ReportBuilder.standby(Given.B).sequence(2).taskDone(Given.revision(1, 1)));
    assertThat(MemberChangeDecision.decide(view.build())).isEmpty();
    view.report(ReportBuilder.standby(Given.B).sequence(3).taskDone(Given.REVISION));
    assertThat(MemberChangeDecision.decide(view.build()))
        .contains(new RoleDecision.Propose(new LedgerEvent.TaskEnded(Given.B)));
  }

  @Test
  @DisplayName("in performance mode a node that must never be the primary is not a candidate")
  void aNodeThatIsNeverToBePrimaryIsNoCandidate() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .mode(ProtectionMode.PERFORMANCE)
            .sync(SyncSet.ALONE)
            .members(A, B.with(NEVER_PRIMARY), W);
    Phase.Revoked revoked = (Phase.Revoked) view.build().state().phase();
    List<NodeReport> answers = List.of(ReportBuilder.standby(Given.B).build());
    assertThat(GrantDecision.candidates(view.build(), revoked, answers)).isEmpty();
    view.members(A, B.with(NodeTags.NONE), W);
    view.report(ReportBuilder.standby(Given.A));
    assertThat(GrantDecision.candidates(view.build(), revoked, answers)).isEqualTo(answers);
  }

  @Test
  @DisplayName("a standby in maintenance is left alone once it has left the synchronous set")
  void aStandbyInMaintenanceIsLeftAlone() {
    ViewBuilder view = confirmed().members(A, B.with(MAINTENANCE), W);
    assertThat(Instructions.desired(view.build().state(), Given.ON_B, Given.REVISION))
        .as("a failover may still need its word")
        .isInstanceOf(Desired.Follow.class);
    DatabaseState free = view.sync(SyncSet.ALONE).build().state();
    assertThat(Instructions.desired(free, Given.ON_B, Given.REVISION))
        .isEqualTo(new Desired.Rest());
    assertThat(Instructions.desired(free, Given.ON_A, Given.REVISION))
        .isInstanceOf(Desired.Serve.class);
  }

  @Test
  @DisplayName(
      "the primary refuses maintenance, a new copy, and a restart while a standby is eligible")
  void maintenanceCopyAndRestartAreRefusedForThePrimary() {
    ViewBuilder view = confirmed().members(A, B, W);
    assertThat(refused(view.build(), Given.maintenance(Given.A))).isEqualTo(Kind.CONFLICT);
    assertThat(refused(view.build(), task(Given.A, NodeTask.Kind.COPY))).isEqualTo(Kind.CONFLICT);
    assertThat(refused(view.build(), task(Given.A, NodeTask.Kind.RESTART)))
        .isEqualTo(Kind.CONFLICT);
    assertThat(accepted(view.build(), task(Given.B, NodeTask.Kind.RESTART)))
        .isEqualTo(
            new LedgerEvent.TaskOrdered(
                List.of(Given.B), NodeTask.Kind.RESTART, Optional.empty(), "ann"));
  }

  @Test
  @DisplayName("protection mode refuses to take away a standby that commits need")
  void protectionKeepsItsStandby() {
    ViewBuilder view = confirmed().mode(ProtectionMode.PROTECTION).members(A, B, W);
    assertThat(refused(view.build(), Given.maintenance(Given.B))).isEqualTo(Kind.UNFIT);
    assertThat(refused(view.build(), task(Given.B, NodeTask.Kind.COPY))).isEqualTo(Kind.UNFIT);
    assertThat(refused(view.build(), task(Given.B, NodeTask.Kind.COPY_IN_PLACE)))
        .isEqualTo(Kind.UNFIT);
    assertThat(accepted(view.build(), task(Given.B, NodeTask.Kind.RESTART)))
        .isInstanceOf(LedgerEvent.TaskOrdered.class);
    DatabaseState restarting = view.members(A, B.with(Optional.of(RESTART)), W).build().state();
    assertThat(Instructions.task(restarting, Given.B))
        .as("commits wait for it, as protection promises")
        .contains(RESTART);
  }

  @Test
  void aPromotionEndsTheNodesTaskAndMaintenance() {
    Member aside = B.with(MAINTENANCE).with(Optional.of(RESTART));
    DatabaseState granted = ViewBuilder.in(Given.granted()).members(A, aside, W).build().state();
    DatabaseState promoted =
        StateChange.apply(
            granted,
            Given.revision(9, 99),
            new LedgerEvent.Promoted(Given.T2, Given.TL3, Given.lsn(500), SyncSet.ALONE));
    assertThat(promoted.member(Given.B)).contains(B.with(NodeTags.NONE));
  }

  private static ViewBuilder confirmed() {
    return ViewBuilder.in(Given.primary())
        .confirming(Given.B)
        .report(ReportBuilder.standby(Given.B))
        .report(primary(new SyncRule(1, List.of(Given.B))));
  }

  private static ReportBuilder primary(SyncRule rule) {
    return ReportBuilder.primary(Given.A)
        .inForce(new NodeReport.Sync(Given.REVISION, rule, Given.lsn(450)));
  }

  private static Command task(NodeId node, NodeTask.Kind kind) {
    return new Command.RunTask(Optional.of(node), kind, Optional.empty(), "ann");
  }
}
