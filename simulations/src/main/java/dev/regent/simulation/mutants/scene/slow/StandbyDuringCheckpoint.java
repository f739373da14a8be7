package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;

/**
 * A new primary's first checkpoint takes long. Meanwhile the old primary must become a synchronous
 * standby, and commits must go on when the other standby is lost.
 */
public final class StandbyDuringCheckpoint implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(1).threeDataNodes().confirmedBy(2));
    SlowStep.CHECKPOINT.begin(cluster, seconds(3_600));
    cluster.settle().expectService(seconds(1));
    cluster.powerOff(cluster.standbys().getLast()).runFor(seconds(10)).expectService(seconds(1));
  }
}
