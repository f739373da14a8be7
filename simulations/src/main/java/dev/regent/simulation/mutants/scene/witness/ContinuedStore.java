package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.witness.StoreId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * N11: a new primary continues the witness's store, and its predecessor can take over from that
 * store. After an accepted loss, a new store begins.
 */
public final class ContinuedStore implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.keeping(11, ProtectionMode.PROTECTION);
    StoreId first = storeOf(cluster);
    cluster.ask(new Command.Switchover(Optional.of(B), false, "the scene"));
    cluster.expectPrimary(B, seconds(10)).expectService(seconds(2));
    require(storeOf(cluster).equals(first), "b continues the store");

    WitnessKit.standingIn(cluster.settle()).powerOff(B).powerOn(A);
    cluster.expectPrimary(A, seconds(30)).requireNothingLost();

    cluster.powerOn(B).runFor(seconds(30)).settle();
    cluster.ask(new Command.Failover(Optional.of(B), true, "the scene"));
    cluster.expectPrimary(B, seconds(20)).expectService(seconds(2));
    require(!storeOf(cluster).equals(first), "a new store follows an accepted loss");
  }

  private static StoreId storeOf(Cluster cluster) {
    return cluster.node(W).store().extent().orElseThrow().id();
  }
}
