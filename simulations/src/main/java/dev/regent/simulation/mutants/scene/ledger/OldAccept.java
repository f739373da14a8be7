package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L2: a duplicate of an old request to store an entry (Accept) reaches a voter that already has
 * newer entries. The voter must not go back to the old entry.
 */
public final class OldAccept implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(3);
    Entry old = cluster.node(SceneKit.B).disk().recovered().accepted().orElseThrow();
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(6)).powerOn(SceneKit.B).settle();
    cluster.until("w leads", SceneKit.seconds(60), () -> cluster.leader().equals(SceneKit.W));

    SceneKit.arrives(cluster, SceneKit.W, SceneKit.B, new Message.Accept(old));

    cluster.runFor(SceneKit.seconds(1)).settle();
  }
}
