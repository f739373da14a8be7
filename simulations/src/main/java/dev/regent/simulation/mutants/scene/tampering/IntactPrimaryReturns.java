package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Snapshot;
import java.util.BitSet;

/**
 * A2: the voters have lost the position too, so a standby from a snapshot is promoted. The former
 * primary still knows what it has acknowledged, and keeps it.
 */
public final class IntactPrimaryReturns implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    Snapshot standby = cluster.node(B).takeSnapshot();
    Snapshot witness = cluster.node(W).takeSnapshot();
    cluster.runFor(seconds(10)).powerOff(A);
    standby.restoreState();
    standby.restoreData();
    witness.restoreState();
    BitSet rows = cluster.world().server(A).facts().rowsHere();
    cluster.powerOn(W).powerOn(B).expectPrimary(B, seconds(30));
    cluster.powerOn(A).runFor(seconds(30));
    require(cluster.world().server(A).facts().rowsHere().equals(rows), "a keeps its rows");
  }
}
