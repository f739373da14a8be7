package dev.regent.simulation.checks;

import dev.regent.controller.http.view.StatusViews;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.node.VoterHost;
import dev.regent.simulation.world.postgres.ByHand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An operator who knows nothing about Regent, and does what the coordinator's status says (I14).
 */
public final class AdviceFollower {
  private final World world;
  private final List<String> given = new ArrayList<>();
  private String lastStatus = "no coordinator has answered";

  public AdviceFollower(World world) {
    this.world = world;
  }

  /** Returns the commands that the operator has given, without the word "regent". */
  public List<String> given() {
    return List.copyOf(given);
  }

  public String lastStatus() {
    return lastStatus;
  }

  /** Reads the status and follows its advice, but accepts data loss only if that is allowed. */
  public void act(boolean mayAcceptLoss) {
    world.leader().ifPresent(leader -> act(leader, mayAcceptLoss));
  }

  private void act(Node leader, boolean mayAcceptLoss) {
    var voter = leader.voter().flatMap(VoterHost::state).orElseThrow();
    lastStatus = StatusViews.of(voter, leader.clock().now()).toString();
    if (lastStatus.contains("stop every other writable server")) {
      world.servers().stream()
          .filter(server -> server.isPrimary() && server.facts().hasWalByHand())
          .forEach(server -> new ByHand(server).stop());
    }
    int other =
        voter
            .replica()
            .state()
            .flatMap(state -> state.upgrade())
            .map(Upgrade::inactiveVersion)
            .orElse(0);
    for (String line : AdvisedCommands.in(lastStatus)) {
      Optional<Command> command = TypedCommand.of(line, other).filter(this::isTruthful);
      if (command.isPresent() && (mayAcceptLoss || !line.contains("--accept-data-loss"))) {
        if (command.get() instanceof Command.Resume resume && resume.acceptDataLoss().isPresent()) {
          world.sim().probe().lossAccepted();
        }
        world.sim().trace().news("operator", "runs", line);
        given.add(line);
        leader.ask(command.get());
      }
    }
  }

  /** The operator confirms that a machine is off only if that is so. */
  private boolean isTruthful(Command command) {
    return !(command instanceof Command.ConfirmFenced confirm)
        || !world.node(confirm.node()).isPowered();
  }
}
