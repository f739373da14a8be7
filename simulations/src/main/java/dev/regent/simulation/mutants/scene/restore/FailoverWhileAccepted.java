package dev.regent.simulation.mutants.scene.restore;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.restore.Restore;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.RestoreSteps;

/**
 * B2: the primary changes after an operator has accepted a restored copy, and before the switch to
 * that copy.
 */
public final class FailoverWhileAccepted implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(4);
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(B);
    SceneKit.step(cluster, seconds(10), () -> restore.isIn(Restore.Accepted.class));
    cluster.killPostmaster(A, false);
    cluster.until("the restore is complete", seconds(30), restore::isCompleted).settle();
    SceneKit.require(
        cluster.count(RestoreEvent.RestoreAccepted.class) == 2,
        "the copy moves to a timeline above the failover's");
  }
}
