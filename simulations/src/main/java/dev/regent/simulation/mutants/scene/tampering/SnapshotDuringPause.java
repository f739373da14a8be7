package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Snapshot;
import dev.regent.simulation.world.postgres.ByHand;

/**
 * A1, H6: the primary's volume goes back while the cluster is stopped, so the standby takes over.
 */
public final class SnapshotDuringPause implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    Snapshot snapshot = cluster.node(A).takeSnapshot();
    cluster.runFor(seconds(10)).ask(new Command.Pause("ann")).runFor(seconds(2));
    cluster.world().servers().forEach(server -> new ByHand(server).stop());
    cluster.runFor(seconds(5));
    snapshot.restoreData();
    cluster.ask(new Command.Resume("ann")).settle();
    require(cluster.primary().equals(B) && cluster.lost() == 0, "b serves every row");
  }
}
