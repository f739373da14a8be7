package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;

/**
 * F5: tables have almost filled the standby's volume, and a failover then makes it the primary.
 * Writes must move back to the node that has room.
 */
public final class FullSuccessor implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    watched.rest(1);
    watched.a.tables += watched.a.free() - 1500;
    watched.b.tables += watched.b.free() - 300;
    watched.cluster.powerOff(A).expectPrimary(B, seconds(30)).powerOn(A).settle();
    watched.rest(20);
    require(watched.cluster.isServing(A), "writes move back to the node that has room");
    watched.cluster.requireNothingLost();
  }
}
