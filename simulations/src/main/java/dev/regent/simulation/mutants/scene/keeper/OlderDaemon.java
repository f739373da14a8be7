package dev.regent.simulation.mutants.scene.keeper;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * G8: a daemon of an older release connects to the primary's guard, and never renews the lease.
 * Such a daemon expects the lease to expire when it does not renew, so the guard must stop its own
 * renewals.
 */
public final class OlderDaemon implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.renewing(67);
    cluster.killDaemon(A).runFor(seconds(15));
    require(cluster.isServing(A), "the guard renews without a daemon");
    cluster.node(A).guard().orElseThrow().greetOlderDaemon();
    cluster.expectPrimary(B, seconds(15));
  }
}
