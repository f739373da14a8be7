package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Nanos;

/** R1: one voter does not hear the primary, but the others do (trace T17). */
public final class OneSilentVoter implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(11);

    cluster.cutBoth(SceneKit.A, SceneKit.B).runFor(SceneKit.seconds(15));

    SceneKit.require(cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "nobody is revoked");
    SceneKit.require(
        cluster.world().now() - cluster.world().lastAcknowledged() < Nanos.SECOND, "writes");
    cluster.heal().settle();
  }
}
