package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** R7: a voter that has just handed over the leadership is asked to take it back (trace T27). */
public final class HandOverAgain implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(10);
    cluster.cutBoth(SceneKit.A, SceneKit.W);
    cluster.until(
        "handed over",
        SceneKit.seconds(12),
        () -> cluster.world().leader().filter(now -> now.id().equals(SceneKit.B)).isPresent());
    cluster.runFor(SceneKit.millis(300));
    long elections = cluster.count(LedgerEvent.LeaderElected.class);
    Term term = cluster.node(SceneKit.B).disk().recovered().promised();

    SceneKit.arrives(cluster, SceneKit.B, SceneKit.W, new Message.HandOver(term));

    cluster.runFor(SceneKit.seconds(1));
    SceneKit.require(
        cluster.count(LedgerEvent.LeaderElected.class) == elections,
        "it rests, and does not stand");
    cluster.heal().settle();
  }
}
