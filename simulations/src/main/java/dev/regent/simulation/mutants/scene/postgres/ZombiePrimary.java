package dev.regent.simulation.mutants.scene.postgres;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * H5, S2: the primary's machine freezes, and its connections stay open. A candidate must disconnect
 * its WAL receiver itself, long before the receiver would time out (trace T10).
 */
public final class ZombiePrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(47);

    cluster.freeze(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(7));

    cluster.wake(SceneKit.A).runFor(SceneKit.seconds(1)).settle();
  }
}
