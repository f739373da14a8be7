package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** R5: if no standby can take over, a crashed primary is restarted in place under its lease. */
public final class RestartAlone implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(26);
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(8));

    cluster.killPostmaster(SceneKit.A, false).runFor(SceneKit.seconds(4));

    SceneKit.require(cluster.isServing(SceneKit.A), "it serves again");
    SceneKit.require(cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "nobody is revoked");
    cluster.powerOn(SceneKit.B).settle();
  }
}
