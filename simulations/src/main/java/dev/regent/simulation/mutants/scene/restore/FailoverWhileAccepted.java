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
 * B2: an operator has accepted a restored backup as the replacement for the live data, and a
 * failover happens before the cluster switches to it. The restored copy must first move to a
 * timeline above the one that the failover created.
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
