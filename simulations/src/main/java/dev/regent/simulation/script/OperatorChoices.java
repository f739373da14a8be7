package dev.regent.simulation.script;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.Survivors;
import dev.regent.controller.role.choice.PauseDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.node.VoterHost;
import dev.regent.simulation.world.postgres.ByHand;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the choices that Regent leaves to an operator after a snapshot or a promotion by hand. The
 * operator accepts a loss only where the status or a refusal asks for that.
 */
final class OperatorChoices {
  private static final String BY = "mending";

  private OperatorChoices() {}

  /** Gives the leader the command that is due, if there is one. */
  static void make(World world) {
    Optional<Node> leader = world.leader().filter(_ -> world.isTamperedWith());
    Optional<VoterState> voter = leader.flatMap(Node::voter).flatMap(VoterHost::state);
    if (voter.isPresent()
        && voter.get().leadership() instanceof Leadership.Leading leading
        && leading.active()) {
      RoleView view = voter.get().roleView(leading, leader.get().clock().now());
      boolean isAllBack = view.dataNodes().stream().allMatch(node -> view.fresh(node).isPresent());
      if (isAllBack) {
        choose(world, view).ifPresent(leader.get()::ask);
      }
    }
  }

  private static Optional<Command> choose(World world, RoleView view) {
    if (view.state().phase() instanceof Phase.Paused) {
      return endPause(world, view);
    }
    if (view.state().phase() instanceof Phase.Resuming) {
      return Optional.<Command>of(new Command.Pause(BY))
          .filter(_ -> PauseDecision.request(view, false).isEmpty());
    }
    if (!Survivors.mayLackWrites(view).isEmpty()) {
      Duration waited = view.now().since(view.leaderMemory().committedAt());
      return Optional.<Command>of(new Command.Failover(Optional.empty(), true, BY))
          .filter(_ -> waited.compareTo(Duration.ofSeconds(10)) > 0);
    }
    return view.dataNodes().stream()
        .filter(node -> view.state().phase() instanceof Phase.Primary && isKept(view, node))
        .findFirst()
        .map(node -> forKept(world, view, node));
  }

  /** Stops a second primary, or accepts that the only one lacks acknowledged WAL. */
  private static Optional<Command> endPause(World world, RoleView view) {
    if (PauseDecision.loss(view).isPresent() && world.settings().seed() % 2 == 0) {
      world.sim().probe().lossAccepted();
      return Optional.of(new Command.Resume(BY, Optional.of(true)));
    }
    if (PauseDecision.request(view, false).isEmpty()) {
      world.servers().stream()
          .filter(server -> server.isPrimary() && server.facts().hasWalByHand())
          .forEach(server -> new ByHand(server).stop());
    }
    return Optional.empty();
  }

  private static boolean isKept(RoleView view, NodeId node) {
    return view.state().member(node).flatMap(Member::task).isEmpty()
        && view.fresh(node)
            .flatMap(NodeReport::problem)
            .filter(NodeReport.Problem::awaitsChoice)
            .isPresent();
  }

  /**
   * Keeps the primary's commits in half of the seeds, if the mode allows that, and otherwise the
   * node's.
   */
  private static Command forKept(World world, RoleView view, NodeId node) {
    Command reinit =
        new Command.RunTask(Optional.of(node), NodeTask.Kind.COPY, Optional.empty(), BY);
    boolean isRefused = CommandRules.decide(view, reinit) instanceof CommandRules.Verdict.Refuse;
    return isRefused || world.settings().seed() % 2 == 0
        ? new Command.Failover(Optional.of(node), true, BY)
        : reinit;
  }
}
