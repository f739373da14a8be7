package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;

/**
 * B3, B5: a backup is restored on a standby, which becomes the primary with that data. This node is
 * then lost, and another one takes over.
 */
public final class PlainRestore implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(5);
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(B);
    cluster.until("the restore is complete", seconds(10), restore::isCompleted);
    SceneKit.require(cluster.state().sync().isAlone(), "no standby counts for the new history");
    cluster.settle().powerOff(B).expectPrimaryOtherThan(B, seconds(10));
    cluster.powerOn(B).settle();
  }
}
