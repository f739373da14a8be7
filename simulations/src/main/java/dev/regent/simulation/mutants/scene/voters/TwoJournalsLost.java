package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L7: a voter loses its journal. As soon as it votes again with a new one, a second voter loses its
 * journal too (trace T11).
 */
public final class TwoJournalsLost implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(14);
    cluster.loseJournal(SceneKit.W).runFor(SceneKit.millis(200)).powerOn(SceneKit.W);
    replaced(cluster, 1, SceneKit.W);
    cluster.loseJournal(SceneKit.B).runFor(SceneKit.millis(200)).powerOn(SceneKit.B);
    replaced(cluster, 2, SceneKit.B);
    cluster.settle();
  }

  private static void replaced(Cluster cluster, int count, NodeId node) {
    cluster.until(
        node + " votes again",
        SceneKit.seconds(30),
        () ->
            cluster.count(LedgerEvent.VoterReplaced.class) == count
                && cluster.node(node).disk().recovered().isVoter());
  }
}
