package dev.regent.simulation.script;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.steps.DrainSteps;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;
import java.util.Optional;

/** Repairs every fault that an operator could repair, so that the cluster can converge. */
public final class Repairs {
  private static final String BY = "mending";

  private Repairs() {}

  /** Powers on, wakes and reconnects all nodes. A pause ends shortly afterward. */
  public static void mend(World world) {
    mend(world, world.nodes());
    insist(world);
  }

  /** Repairs the network and these machines, and gives no command. */
  static void mend(World world, List<Node> nodes) {
    world.sim().network().heal();
    world.segment().heal();
    for (Node node : nodes) {
      node.wake();
      node.disk().volume().mend();
      node.postgres().ifPresent(Repairs::mend);
      if (node.isPowered()) {
        node.startDaemon();
      } else {
        node.start();
      }
    }
  }

  /** Returns a node that is in maintenance, if there is one. */
  private static Optional<NodeId> resting(DatabaseState state) {
    return state.members().stream()
        .flatMap(List::stream)
        .map(Member::node)
        .filter(node -> state.tags(node).maintenance())
        .findFirst();
  }

  private static void endDrains(World world) {
    world.database().stream()
        .flatMap(state -> state.drained().stream())
        .forEach(node -> world.leader().ifPresent(leader -> leader.ask(DrainSteps.undrain(node))));
  }

  private static void mend(Postgres server) {
    server.volume().mend();
    server.archive().hang(false);
    server.strain().end();
    server.wake();
    ByHand hand = new ByHand(server);
    hand.crowd(false);
    hand.holdReplay(false);
  }

  /**
   * Periodically starts missing daemons, resumes the cluster and ends maintenance and drains. One
   * attempt is not enough, because a daemon whose guard has just died may still be running at that
   * attempt, and exit afterward.
   */
  private static void insist(World world) {
    world
        .sim()
        .agenda()
        .after(
            2 * Nanos.SECOND,
            () -> {
              world.nodes().forEach(Node::startDaemon);
              boolean paused =
                  world
                      .database()
                      .filter(state -> state.phase() instanceof Phase.Paused)
                      .isPresent();
              if (paused) {
                world.leader().ifPresent(leader -> leader.ask(new Command.Resume(BY)));
              }
              world
                  .database()
                  .flatMap(Repairs::resting)
                  .ifPresent(node ->
                      world
                          .leader()
                          .ifPresent(
                              leader -> leader.ask(OperatorActions.maintenance(node, false, BY))));
              endDrains(world);
              OperatorChoices.make(world);
              insist(world);
            });
  }
}
