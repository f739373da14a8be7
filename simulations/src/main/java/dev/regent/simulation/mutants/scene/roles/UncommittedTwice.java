package dev.regent.simulation.mutants.scene.roles;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S5: two nodes are promoted one after the other from the same WAL position, and the first
 * promotion is never committed to the ledger. The two must still get different timelines, or
 * pg_rewind would not notice that they have diverged (trace T22).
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
