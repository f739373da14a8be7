package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.controller.ledger.SoleVoter;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Disk;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * L9: the primary and the witness are lost, and an operator recovers the cluster on the standby.
 * The lost nodes then return one after the other, and must not elect a second primary.
 */
public final class LostNodesReturn implements Directed {
  private static final List<NodeId> LOST = List.of(SceneKit.A, SceneKit.W);

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(31);
    LOST.forEach(cluster::powerOff);
    cluster.runFor(SceneKit.seconds(30)).powerOff(SceneKit.B);

    recover(cluster, SceneKit.B);
    cluster.powerOn(SceneKit.B).expectPrimary(SceneKit.B, SceneKit.seconds(30));

    LOST.forEach(node -> cluster.powerOn(node).runFor(SceneKit.seconds(30)));
    SceneKit.require(
        cluster.expectService(SceneKit.seconds(10)).equals(SceneKit.B), "b is still the primary");
    cluster.requireNothingLost();
  }

  /** Writes into the survivor's journal what {@code regent recover} writes. */
  public static void recover(Cluster cluster, NodeId survivor) {
    Disk disk = cluster.node(survivor).disk();
    var event =
        new LedgerEvent.ClusterRecovered(
            disk.recovered().state().orElseThrow().formation().successor(1),
            disk.recovered().signature(),
            member(survivor),
            LOST,
            "an operator");
    for (var stored : SoleVoter.of(disk.recovered(), event, Instant.EPOCH)) {
      disk.append(stored);
      cluster.world().sim().probe().stored(survivor, stored);
    }
  }

  private static Member member(NodeId node) {
    return new Member(
        node,
        new Endpoint(node.name(), 7400),
        new Endpoint(node.name(), 7480),
        Optional.of(new Member.Copy(new Endpoint(node.name(), 5432), 0)),
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
