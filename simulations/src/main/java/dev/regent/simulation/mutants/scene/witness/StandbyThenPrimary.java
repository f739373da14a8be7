package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.witness.StoreId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/**
 * N5, N7, N9: the standby is off, so the witness confirms commits. The primary's server restarts,
 * and later its machine is destroyed. The standby returns, fetches the WAL that it has missed from
 * the witness, and takes over.
 */
public final class StandbyThenPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(2, ProtectionMode.PROTECTION));
    StoreId store = cluster.node(W).store().extent().orElseThrow().id();
    cluster.killPostmaster(A, false).runFor(seconds(5)).expectService(seconds(2));
    require(
        cluster.node(W).store().extent().orElseThrow().id().equals(store), "the store continues");
    cluster.powerOff(A).world().server(A).loseDisk();
    cluster.powerOn(B).expectPrimary(B, seconds(30)).expectService(seconds(5));
    cluster.requireNothingLost();
  }
}
