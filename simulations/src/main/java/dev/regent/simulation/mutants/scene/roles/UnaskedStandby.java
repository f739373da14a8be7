package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S2: the primary freezes, and the leader's instructions do not reach the standby, so its WAL
 * receiver stays connected. The standby must not be granted the primary role before it has
 * disconnected and answered.
 */
public final class UnaskedStandby implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(23);
    cluster
        .world()
        .mail()
        .keep(envelope -> envelope.to().equals(SceneKit.B) && envelope.message().isForAgent());
    cluster.freeze(SceneKit.A).runFor(SceneKit.seconds(8));
    SceneKit.require(
        cluster.count(LedgerEvent.PrimaryGranted.class) == 1,
        "b is not granted before it has answered");
    cluster.world().mail().pass();
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(10)).wake(SceneKit.A).settle();
  }
}
