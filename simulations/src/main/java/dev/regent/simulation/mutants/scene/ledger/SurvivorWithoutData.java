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
 * L9: the cluster is recovered on its only surviving node, whose data directory is missing when its
 * daemon starts.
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
