package dev.regent.simulation.mutants.scene.holder;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;

/**
 * R6: in protection mode, the primary restarts in place while its standby is off. Crash recovery
 * makes unconfirmed rows visible, so clients must not be let in yet (trace T12).
 */
public final class ProtectedRestart implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(44).in(ProtectionMode.PROTECTION));
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(3)).killPostmaster(SceneKit.A, false);

    cluster.runFor(SceneKit.seconds(10));

    SceneKit.require(cluster.world().server(SceneKit.A).isWritable(), "it is promoted again");
    SceneKit.require(!cluster.world().server(SceneKit.A).isOpenPrimary(), "and closed");
    cluster.powerOn(SceneKit.B).settle();
  }
}
