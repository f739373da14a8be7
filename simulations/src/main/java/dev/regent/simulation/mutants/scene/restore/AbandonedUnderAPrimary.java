package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;
import dev.regent.simulation.world.WorldSettings;

/**
 * B4: a node has restored a backup and put it in place of its data directory. The node dies before
 * it is promoted, and returns when another node has already been promoted. It must put its original
 * data directory back before it follows that primary.
 */
public final class AbandonedUnderAPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(2).in(ProtectionMode.PROTECTION));
    new RestoreSteps(cluster).acceptOn(B);
    SceneKit.step(cluster, seconds(10), () -> cluster.state().phase() instanceof Phase.Granted);
    cluster
        .powerOff(B)
        .until("a is promoted", seconds(20), () -> cluster.world().server(A).isPrimary());
    cluster.runFor(seconds(2)).powerOn(B).settle();
  }
}
