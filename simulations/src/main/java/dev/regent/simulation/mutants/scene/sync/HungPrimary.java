package dev.regent.simulation.mutants.scene.sync;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S1, R1: a hung primary reports nothing about its standbys, which must still be able to take over.
 */
public final class HungPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(6);
    cluster.node(SceneKit.A).freezePostgres(true);
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(12)).settle();
  }
}
