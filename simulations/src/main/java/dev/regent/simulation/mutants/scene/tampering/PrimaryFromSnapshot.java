package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Snapshot;

/** A1: the primary's volume goes back while its only standby is off. */
public final class PrimaryFromSnapshot implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    Snapshot snapshot = cluster.node(A).takeSnapshot();
    cluster.runFor(seconds(10)).powerOff(B).runFor(seconds(10));
    snapshot.restoreData();
    int acknowledged = cluster.runFor(seconds(1)).world().acknowledged();
    cluster.runFor(seconds(30));
    require(cluster.world().acknowledged() == acknowledged, "a takes no writes");
  }
}
