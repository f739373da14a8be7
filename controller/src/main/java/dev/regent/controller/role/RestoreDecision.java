package dev.regent.controller.role;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.command.RestoreRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps of a point-in-time restore after an operator has accepted its result (B3, B4).
 * They end with the promotion of the copy or, after a failure, with a return to the data from
 * before the restore. The copy is the data directory that the restoring node has recovered from a
 * backup, beside its own.
 */
final class RestoreDecision {
  private RestoreDecision() {}

  /** Returns the event that ends an accepted restore that cannot be completed, if one is due. */
  static Optional<RoleDecision> giveUp(RoleView view) {
    return view.state()
        .restore()
        .flatMap(restore -> giveUp(view, restore))
        .map(RoleDecision.Propose::new);
  }

  private static Optional<LedgerEvent> giveUp(RoleView view, Restore restore) {
    return switch (restore.stage()) {
      // An accepted restore fails if its node stops reporting. A node that returned much later
      // would otherwise replace the database unexpectedly.
      case Restore.Accepted _ when RestoreRules.isQuiet(view) ->
          silence(view, restore.node()).map(RestoreEvent.RestoreFailed::new);
      case Restore.Switching _ when view.state().phase() instanceof Phase.Revoked revoked ->
          failure(view, restore.node(), revoked).map(RestoreEvent.RestoreAbandoned::new);
      case Restore.Abandoned(String why) when isUndone(view, restore) ->
          Optional.of(new RestoreEvent.RestoreFailed(why));
      case Restore.Stage _ -> Optional.empty();
    };
  }

  private static Optional<String> failure(RoleView view, NodeId node, Phase.Revoked revoked) {
    if (revoked.reason() != RevokeReason.RESTORE) {
      return Optional.of("the promotion of the copy on %s was revoked".formatted(node));
    }
    Duration deadline = view.settings().timings().restartDeadline();
    if (view.now().since(view.leaderMemory().phaseSince()).compareTo(deadline) > 0) {
      return Optional.of(
          "the copy on %s did not start within %s".formatted(node, DurationFormat.of(deadline)));
    }
    return view.fresh(node)
        .flatMap(NodeReport::problem)
        .filter(problem -> problem.code().equals(ProblemCode.RESTORE_FAILED.text()))
        .map(NodeReport.Problem::message)
        .or(() -> silence(view, node));
  }

  private static Optional<String> silence(RoleView view, NodeId node) {
    Duration leading = view.now().since(view.leaderMemory().leadingSince());
    return view.fresh(node).isEmpty() && leading.compareTo(view.lease().patience()) > 0
        ? Optional.of(node + " stopped reporting before its copy became the primary")
        : Optional.empty();
  }

  private static boolean isUndone(RoleView view, Restore restore) {
    return !view.dataNodes().contains(restore.node())
        || view.fresh(restore.node()).filter(report -> hasDoneTask(report, restore)).isPresent();
  }

  private static boolean hasDoneTask(NodeReport report, Restore restore) {
    return report.taskDone().equals(Optional.of(restore.since()));
  }

  /**
   * Grants the primary role to the restoring node, once it reports that the copy has replaced its
   * data directory (B3).
   */
  static RoleDecision grant(RoleView view, List<NodeReport> answers) {
    Restore restore = view.state().restore().orElseThrow();
    List<NodeReport> copy =
        answers.stream()
            .filter(report -> report.session().node().equals(restore.node()))
            .filter(report -> hasDoneTask(report, restore))
            .toList();
    if (copy.isEmpty()) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_RESTORED_COPY);
    }
    return new RoleDecision.Propose(
        new LedgerEvent.PrimaryGranted(
            copy.getFirst().session(),
            copy.getFirst().postgres().systemId().orElseThrow(),
            view.nextTimeline(),
            GrantReason.DATA_LOSS_ACCEPTED,
            Candidates.describe(answers, copy),
            Long.MAX_VALUE));
  }

  /** Returns what the restore needs this node to do to its data directory now. */
  static Optional<NodeTask> task(DatabaseState state, NodeId node) {
    Optional<NodeTask.Kind> kind = Optional.empty();
    if (Succession.isUndoingRestore(state, node)) {
      kind = Optional.of(NodeTask.Kind.UNDO_RESTORE);
    } else if (state.isSwitchingToRestore() && state.phase() instanceof Phase.Revoked) {
      boolean hasCopy = state.restore().orElseThrow().node().equals(node);
      kind = Optional.of(hasCopy ? NodeTask.Kind.USE_RESTORE : NodeTask.Kind.ARCHIVE_LAST_WAL);
    }
    return kind.map(
        what -> new NodeTask(what, state.restore().orElseThrow().since(), Optional.empty()));
  }
}
