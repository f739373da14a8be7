package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.view.StandbyHealth;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.Activity;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.Optional;

/**
 * Restarts a standby that needs a restart before the primary's logical replication slots can fail
 * over to it. The standby requests the restart only while it has no clients. It leaves the
 * synchronous set first, as for {@code regent restart}, and is not restarted at all if commits
 * would have to wait for it.
 */
public final class AnchorRestart {
  /**
   * How long the ledger must be unchanged before a restart is ordered. A standby's request is then
   * newer than the last restart, and is not left over from before it.
   */
  public static final Duration CALM = Duration.ofSeconds(10);

  private static final String BY = "Regent, to protect logical replication slots";

  private AnchorRestart() {}

  /** Returns the restart that is due, if there is one. */
  public static Optional<Command> due(RoleView view) {
    return view.dataNodes().stream()
        .filter(node ->
            view.fresh(node).filter(report -> report.warns(WarningCode.ANCHOR_RESTART)).isPresent())
        .filter(node -> isCalm(view) && !node.equals(view.serving().holder().node()))
        .filter(node -> commitsContinueWithout(view, node))
        .map(AnchorRestart::restart)
        .filter(restart -> !(CommandRules.decide(view, restart) instanceof Verdict.Refuse))
        .findFirst();
  }

  private static boolean isCalm(RoleView view) {
    return Activity.allOf(view.state()).isEmpty()
        && view.now().since(view.leaderMemory().committedAt()).compareTo(CALM) >= 0
        && view.fresh(view.serving().holder()).filter(NodeReport::isWritable).isPresent()
        && !view.isPrimaryStopping()
        && PlannedChanges.obstacles(view).isEmpty();
  }

  private static boolean commitsContinueWithout(RoleView view, NodeId node) {
    DatabaseState state = view.state();
    if (state.mode() != ProtectionMode.PROTECTION) {
      return true;
    }
    long others =
        state.sync().members().stream()
            .filter(other -> !other.equals(node) && isConfirming(view, other))
            .count();
    int needed = state.sync().confirmations();
    return others >= needed
        || (needed == 1 && WitnessView.of(view).filter(WitnessView::canConfirm).isPresent());
  }

  private static boolean isConfirming(RoleView view, NodeId node) {
    return view.state().mayConfirm(node)
        && view.leaderMemory().health(node).filter(StandbyHealth::isConfirming).isPresent();
  }

  private static Command restart(NodeId node) {
    return new Command.RunTask(Optional.of(node), NodeTask.Kind.RESTART, Optional.empty(), BY);
  }
}
