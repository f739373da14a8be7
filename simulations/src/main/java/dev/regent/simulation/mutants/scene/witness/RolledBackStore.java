package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/**
 * N6: the witness's WAL store is rolled back to a state from before the standby was lost. No node
 * may be promoted on the basis of that store.
 */
public final class RolledBackStore implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.keeping(4, ProtectionMode.AVAILABILITY);
    Runnable rollBack = cluster.node(W).store().snapshot();
    WitnessKit.standingIn(cluster.runFor(seconds(1))).powerOff(A);
    rollBack.run();
    WitnessKit.requireNoGrant(cluster.powerOn(B));
    cluster.powerOn(A).settle();
  }
}
