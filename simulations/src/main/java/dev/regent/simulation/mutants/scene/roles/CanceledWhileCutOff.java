package dev.regent.simulation.mutants.scene.roles;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** S6: the clients of a primary that is cut off cancel their commits until it is replaced. */
public final class CanceledWhileCutOff implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(27);
    cluster.isolate(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(20));
    cluster.heal().settle().requireNothingLost();
  }
}
