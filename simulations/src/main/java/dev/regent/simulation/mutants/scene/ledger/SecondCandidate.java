package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.Term;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L1: a voter gets two late requests for its promise in an election (Prepare). One is for the term
 * that it has already promised to another candidate, and one is for a lower term. It must refuse
 * both.
 */
public final class SecondCandidate implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(2);
    cluster.powerOff(SceneKit.W).runFor(SceneKit.seconds(4));
    Term term = cluster.node(SceneKit.B).disk().recovered().promised();

    SceneKit.arrives(cluster, SceneKit.W, SceneKit.B, new Message.Prepare(term, true));
    SceneKit.arrives(cluster, SceneKit.W, SceneKit.B, new Message.Prepare(new Term(1), true));

    cluster.runFor(SceneKit.seconds(1)).powerOn(SceneKit.W).settle();
  }
}
