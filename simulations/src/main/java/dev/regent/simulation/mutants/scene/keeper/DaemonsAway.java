package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/** G4, G5, G7: daemons die, restart and freeze, and the primary keeps its role and its VIP. */
public final class DaemonsAway implements Directed {
  @Override
  public void play() {

    Cluster cluster = SceneKit.renewing(61);
    List<NodeId> all = List.of(SceneKit.A, SceneKit.B, SceneKit.W);
    cluster.killDaemon(SceneKit.A);
    expectNoGap(cluster, 20);
    cluster.startDaemon(SceneKit.A).settle();
    all.forEach(cluster::killDaemon);
    expectNoGap(cluster, 130);
    cluster.startDaemon(SceneKit.A);
    expectNoGap(cluster, 10);
    all.forEach(cluster::startDaemon);
    expectNoGap(cluster, 10);
    all.forEach(node -> cluster.node(node).freezeDaemon(true));
    expectNoGap(cluster, 130);
    all.forEach(node -> cluster.node(node).freezeDaemon(false));
    expectNoGap(cluster, 10);
    cluster.settle();
    SceneKit.require(cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "no revocation");
  }

  private static void expectNoGap(Cluster cluster, int seconds) {
    for (int step = 0; step < seconds * 5; step++) {
      cluster.runFor(SceneKit.millis(200));
      SceneKit.require(cluster.world().server(SceneKit.A).isOpenPrimary(), "a serves");
      SceneKit.require(cluster.node(SceneKit.A).hasVip(), "a has the VIP");
    }
  }
}
