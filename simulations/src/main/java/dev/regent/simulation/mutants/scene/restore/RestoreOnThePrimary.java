package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;
import dev.regent.simulation.world.WorldSettings;

/**
 * B5: a backup is restored on the primary's own node, which is promoted with that data and dies
 * before its standby has followed it. The standby still has the data that the restore replaced, and
 * must not be promoted.
 */
public final class RestoreOnThePrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(6).in(ProtectionMode.PROTECTION));
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(A);
    SceneKit.step(cluster, seconds(10), () -> restore.isCompleted());
    cluster.world().sim().network().link(B, A).cutStreams(true);
    cluster.runFor(seconds(1)).powerOff(A).runFor(seconds(20));
    cluster.heal().powerOn(A).settle();
  }
}
