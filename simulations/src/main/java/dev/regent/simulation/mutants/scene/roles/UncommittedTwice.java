package dev.regent.simulation.mutants.scene.roles;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S5: two nodes are promoted from one position, and the first promotion is never committed (trace
 * T22).
 */
public final class UncommittedTwice implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(25);
    cluster.powerOff(SceneKit.A);
    SceneKit.step(
        cluster, SceneKit.seconds(15), () -> cluster.world().server(SceneKit.B).isWritable());

    cluster.powerOff(SceneKit.B).powerOn(SceneKit.A).runFor(SceneKit.seconds(20));

    cluster.powerOn(SceneKit.B).settle();
  }
}
