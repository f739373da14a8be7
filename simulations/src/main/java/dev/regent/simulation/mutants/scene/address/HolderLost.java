package dev.regent.simulation.mutants.scene.address;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.mutants.Directed;
import java.util.List;
import java.util.Optional;

/**
 * E1: the pooler's address moves when its holder is lost, is stopping, or has no working pooler or
 * link.
 */
public final class HolderLost implements Directed {
  @Override
  public void play() {
    machineIsLostAndReturns();
    holderStops();
    poolerFails();
    linkGoesDown();
    firstHolder();
  }

  private static void machineIsLostAndReturns() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.machineRuns = false;
    network.run(3).requireHolder(network.b, "b holds the address before it is promoted");
    network.a.machineRuns = true;
    network.run(10).requireHolder(network.b, "a machine that was suspended gives way");
    network.requireMoves(1, "the address moves once");
  }

  private static void holderStops() {
    ModelNetwork network = ModelNetwork.settled();
    network.nodes.forEach(node -> node.verdict = PoolerVerdict.STOPPING);
    network.a.verdict = PoolerVerdict.SERVING;
    network.run(1).a.verdict = PoolerVerdict.STOPPING;
    network.run(3).requireHolder(network.a, "a holder without a successor keeps the address");
    network.b.verdict = PoolerVerdict.SERVING;
    network.run(0.3).requireHolder(network.b, "a stopping holder hands over at once");
  }

  private static void poolerFails() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.verdict = PoolerVerdict.DOWN;
    network.run(0.5).a.verdict = PoolerVerdict.SERVING;
    network.run(3).nodes.forEach(node -> node.verdict = PoolerVerdict.NO_PRIMARY);
    network.run(5).requireHolder(network.a, "the address stays unless a move would help");
    network.c.verdict = PoolerVerdict.SERVING;
    network.run(1).requireHolder(network.c, "the address goes to a pooler that works");
  }

  private static void linkGoesDown() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.canHold = false;
    network.run(0.5).a.canHold = true;
    network.run(3).nodes.forEach(node -> node.canHold = false);
    network.run(5).requireHolder(network.a, "the address stays unless another node has a link");
    network.c.canHold = true;
    network.run(1).requireHolder(network.c, "the address goes to a node with a link");
    network.requireMoves(1, "a short loss of the link moves nothing");
  }

  private static void firstHolder() {
    ModelNetwork network = new ModelNetwork();
    network.primary = Optional.of(network.c.id);
    network.run(5).requireHolder(network.c, "the primary is preferred");
    network.requireMoves(1, "only one node takes the address");

    ModelNetwork other = new ModelNetwork();
    other.a.canHold = false;
    other.isUsedByStranger = true;
    require(other.run(5).holders().equals(List.of()), "an address that is in use is left alone");
    other.isUsedByStranger = false;
    other.run(1).requireHolder(other.b, "a node that cannot hold the address is passed over");
  }
}
