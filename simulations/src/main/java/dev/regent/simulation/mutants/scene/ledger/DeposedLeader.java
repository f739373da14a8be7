package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L4: a voter refuses the leader's entry because it has promised a higher term, as can happen while
 * the leadership is being transferred. The leader must stop leading at once.
 */
public final class DeposedLeader implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(4);
    Entry entry = cluster.node(SceneKit.W).disk().recovered().accepted().orElseThrow();
    Term higher = cluster.node(SceneKit.W).disk().recovered().promised().next();

    SceneKit.arrives(
        cluster, SceneKit.B, SceneKit.W, new Message.AcceptRefused(entry.revision(), higher));

    SceneKit.require(
        !cluster.node(SceneKit.W).voter().orElseThrow().state().orElseThrow().isLeading(),
        "whoever meets a higher term leads no more");
    cluster.runFor(SceneKit.seconds(1)).settle();
  }
}
