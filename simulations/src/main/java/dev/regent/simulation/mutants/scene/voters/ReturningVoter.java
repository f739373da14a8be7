package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L8: a voter that was cut off returns at various points of its election timeout. It must not
 * depose the leader, which the other voters still hear.
 */
public final class ReturningVoter implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(6);
    long elections = cluster.count(LedgerEvent.LeaderElected.class);
    for (int millis = 0; millis < 1_500; millis += 100) {
      cluster.isolate(SceneKit.B).runFor(SceneKit.millis(2_000 + millis)).heal();
      cluster.runFor(SceneKit.seconds(2));
    }
    SceneKit.require(
        cluster.count(LedgerEvent.LeaderElected.class) == elections, "the leader is the same");
    cluster.settle();
  }
}
