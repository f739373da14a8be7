package dev.regent.simulation.mutants.scene.sync;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;

/**
 * S1: one of two required synchronous standbys is lost, and the primary's server crashes as soon as
 * the ledger records that. The remaining standby has every acknowledged write.
 */
public final class OneOfBothLost implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(32).threeDataNodes().confirmedBy(2));
    SceneKit.require(cluster.primary().equals(SceneKit.A), "a is the primary at first");
    cluster.powerOff(SceneKit.C);
    SceneKit.step(cluster, SceneKit.seconds(10), () -> cluster.state().sync().confirmations() == 1);

    cluster.killPostmaster(SceneKit.A, false).expectPrimary(SceneKit.B, SceneKit.seconds(10));

    SceneKit.require(cluster.count(LedgerEvent.RestartPlanned.class) == 0, "nobody waited for a");
    cluster.requireNothingLost();
    cluster.powerOn(SceneKit.C).settle();
  }
}
