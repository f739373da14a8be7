package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;
import dev.regent.simulation.world.WorldSettings;

/**
 * B5: in performance mode, a node becomes the primary with a restored backup, and dies before its
 * standby has followed it. The standby still has the data that the restore replaced, and must not
 * be promoted.
 */
public final class ReplacedHistory implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(3).in(ProtectionMode.PERFORMANCE));
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(B);
    cluster.world().sim().network().link(A, B).cutStreams(true);
    cluster.until("the restore is complete", seconds(10), restore::isCompleted);
    cluster.runFor(seconds(2)).powerOff(B).runFor(seconds(20));
    cluster.heal().powerOn(B).settle();
  }
}
