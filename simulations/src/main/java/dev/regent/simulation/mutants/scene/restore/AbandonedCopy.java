package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;
import dev.regent.simulation.world.WorldSettings;

/**
 * B4: a node has restored a backup and put it in place of its data directory. The node dies before
 * it is promoted, so the restore is abandoned. It then returns as the only running data node, and
 * must serve its original data.
 */
public final class AbandonedCopy implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(1).in(ProtectionMode.PROTECTION));
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(B);
    SceneKit.step(cluster, seconds(10), () -> cluster.state().phase() instanceof Phase.Granted);
    cluster.powerOff(B);
    restore.await(Restore.Abandoned.class);
    cluster.runFor(seconds(5)).powerOff(A).powerOn(B).expectPrimary(B, seconds(40));
    cluster.powerOn(A).settle();
  }
}
