package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;
import java.util.Optional;

/**
 * N5, N10: the witness's WAL store is full, and the primary removes the WAL that the store needs
 * next. An operator then raises the size limit. The old store cannot be continued, so the witness
 * begins a new one. The standby must not take over with the WAL of the new store, because there is
 * a gap between the end of the standby's WAL and the start of that store.
 */
public final class OvertakenStore implements Directed {
  @Override
  public void play() {
    Cluster cluster = overtaken();
    cluster.powerOff(A).powerOn(B);
    WitnessKit.requireNoGrant(cluster);
    cluster.powerOn(A).settle().requireNothingLost();
  }

  static Cluster overtaken() {
    Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(8, ProtectionMode.PROTECTION));
    StoreId store = cluster.node(W).store().extent().orElseThrow().id();
    cluster.world().server(A).strain().load(true);
    cluster.runFor(seconds(40)).world().server(A).strain().load(false);
    new ByHand(cluster.world().server(A)).dropOldWal();
    require(
        cluster.runFor(seconds(5)).node(W).store().extent().orElseThrow().id().equals(store),
        "the full store keeps what it has");
    var plan = new WitnessPlan(W, WitnessPlan.DEFAULT_PORT, WitnessPlan.LARGEST_BYTES);
    cluster.ask(new Command.SetWitnessWal(Optional.of(plan), "ann"));
    cluster.runFor(seconds(3)).expectService(seconds(5));
    return cluster;
  }
}
