package dev.regent.simulation.mutants.scene.sync;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S1, R1: the primary's server hangs, so its agent reports no connected standbys. The leader must
 * not take that for a loss of the standby and remove it from S, because the standby could then not
 * take over.
 */
public final class HungPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(6);
    cluster.node(SceneKit.A).freezePostgres(true);
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(12)).settle();
  }
}
