package dev.regent.simulation.mutants.scene.ledger;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L9: an operator runs {@code regent recover} on the cluster's only surviving node, whose data
 * directory is missing when its daemon starts. The node must wait for its data, and must not create
 * an empty database.
 */
public final class SurvivorWithoutData implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(33);
    cluster.powerOff(A).powerOff(W).runFor(seconds(30)).powerOff(B);
    LostNodesReturn.recover(cluster, B);
    cluster.world().server(B).loseDisk();
    cluster.powerOn(B).runFor(seconds(30));
    require(cluster.leader().equals(B), "b leads the recovered ledger");
    require(cluster.state().phase() instanceof Phase.Vacant, "b waits for its data");
  }
}
