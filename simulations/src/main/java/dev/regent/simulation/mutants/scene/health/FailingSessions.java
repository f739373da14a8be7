package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.simulation.mutants.Directed;

/**
 * Q10: new connections to PostgreSQL fail on both nodes, which must cause no switchover. Then they
 * fail only on the primary, and the standby must take over.
 */
public final class FailingSessions implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    watched.a.acceptsSessions = false;
    watched.b.acceptsSessions = false;
    watched.rest(5);
    require(watched.switchovers() == 0, "a shared fault moves nothing");
    watched.b.acceptsSessions = true;
    watched.rest(15);
    require(watched.cluster.isServing(B), "the standby takes over");
    watched.cluster.requireNothingLost();
  }
}
