package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Snapshot;

/** A1: after a power failure, the standby returns from a snapshot before the primary does. */
public final class StandbyFromSnapshot implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    Snapshot snapshot = cluster.node(B).takeSnapshot();
    cluster.runFor(seconds(10)).powerOff(A).powerOff(B).powerOff(W);
    snapshot.restoreData();
    snapshot.restoreState();
    cluster.powerOn(W).powerOn(B).runFor(seconds(30));
    require(cluster.count(LedgerEvent.PrimaryGranted.class) == 1, "b is not granted");
    cluster.powerOn(A).settle();
    require(cluster.primary().equals(A) && cluster.lost() == 0, "a serves every row");
  }
}
