package dev.regent.simulation.mutants.scene.address;

import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.mutants.Directed;
import java.util.Optional;

/**
 * E1: the data nodes lose contact with each other, while the clients still reach them all. The
 * pooler's address must end up on one node, and must not move without need.
 */
public final class Partitions implements Directed {
  @Override
  public void play() {
    for (boolean arpCrossesCuts : new boolean[] {true, false}) {
      holderIsCutOff(arpCrossesCuts);
      otherNodeIsCutOff(arpCrossesCuts);
      oneLinkIsCut(arpCrossesCuts);
    }
    majorityIsLostDuringPause();
    twoHoldersMeet();
  }

  private static ModelNetwork settled(boolean arpCrossesCuts) {
    ModelNetwork network = ModelNetwork.settled();
    network.arpCrossesCuts = arpCrossesCuts;
    return network;
  }

  private static void holderIsCutOff(boolean arpCrossesCuts) {
    ModelNetwork network = settled(arpCrossesCuts);
    network.isolate(network.a);
    network.run(1).a.majority = false;
    network.run(2.5).requireMoves(1, "the clients go to the majority, and stay there");
    network.a.verdict = PoolerVerdict.CUT_OFF;
    network.run(0.1).requireHolder(network.b, "a node that is cut off gives the address up");
  }

  private static void otherNodeIsCutOff(boolean arpCrossesCuts) {
    ModelNetwork network = settled(arpCrossesCuts);
    network.isolate(network.b);
    network.run(1.9).b.majority = false;
    network.run(10).requireMoves(0, "a node without a majority takes nothing");
  }

  private static void oneLinkIsCut(boolean arpCrossesCuts) {
    ModelNetwork network = settled(arpCrossesCuts);
    network.c.canHold = false;
    network.cut(network.a, network.b);
    network.run(10).requireMoves(0, "a holder that another node hears is left alone");
    network.b.verdict = PoolerVerdict.WAITING;
    network.c.machineRuns = false;
    network.run(10).requireMoves(0, "a node that cannot reach the primary takes nothing");
  }

  private static void majorityIsLostDuringPause() {
    ModelNetwork network = ModelNetwork.settled();
    network.paused = true;
    network.nodes.forEach(node -> node.majority = false);
    network.run(60).requireHolder(network.a, "a pooler that serves needs no majority");
    network.a.machineRuns = false;
    network.run(3).requireHolder(network.b, "the address can move without a majority");
  }

  private static void twoHoldersMeet() {
    ModelNetwork network = ModelNetwork.settled();
    network.isolate(network.a);
    network.run(5).heal();
    network.run(2).requireHolder(network.b, "the later of two holders stays");
    network.isolate(network.b);
    network.primary = Optional.of(network.a.id);
    network.run(5).a.restartDaemon(network.now);
    network.b.restartDaemon(network.now);
    network.run(1).heal();
    network.run(3).requireHolder(network.a, "of two equal holders, one stays");
  }
}
