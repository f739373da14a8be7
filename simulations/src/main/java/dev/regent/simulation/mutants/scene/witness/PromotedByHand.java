package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;

/**
 * N5: a standby that was promoted by hand is on a later timeline, but lacks the newest commits. It
 * must not be granted the primary role when the primary is lost.
 */
public final class PromotedByHand implements Directed {
  @Override
  public void play() {
    Cluster cluster =
        WitnessKit.keeping(10, ProtectionMode.AVAILABILITY).cutBoth(A, B).runFor(seconds(6));
    new ByHand(cluster.world().server(B)).promote();
    cluster.runFor(seconds(3));
    require(
        cluster.world().server(B).timeline().compareTo(cluster.world().server(A).timeline()) > 0,
        "b is on a later timeline");
    WitnessKit.requireNoGrant(cluster.powerOff(A));
  }
}
