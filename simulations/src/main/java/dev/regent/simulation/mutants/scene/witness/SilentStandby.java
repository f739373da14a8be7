package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/**
 * N2: a frozen standby stalls commits only briefly, because the witness enters S. The witness
 * leaves S after the standby has returned.
 */
public final class SilentStandby implements Directed {
  @Override
  public void play() {
    Cluster cluster =
        WitnessKit.keeping(1, ProtectionMode.AVAILABILITY).freeze(B).runFor(millis(600));
    cluster.expectService(millis(400));
    require(cluster.state().sync().equals(new SyncSet(List.of(B, W), 1)), "b or w confirms");
    cluster.wake(B).settle();
    long changes = cluster.count(LedgerEvent.SyncSetChanged.class);
    cluster.powerOff(W).runFor(seconds(8)).expectService(millis(400));
    require(
        cluster.count(LedgerEvent.SyncSetChanged.class) == changes,
        "the loss of w changes nothing");
  }
}
