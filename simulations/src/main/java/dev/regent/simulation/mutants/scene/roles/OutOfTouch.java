package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Link;
import dev.regent.simulation.world.base.Nanos;

/**
 * R7, R1: the leader loses contact with the primary, and the primary loses its standby. The leader
 * cannot tell the primary to commit without a standby, so it has to transfer the leadership (trace
 * T15). The lost contact is no reason to revoke the primary.
 */
public final class OutOfTouch implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(9);
    cluster.cutBoth(SceneKit.A, SceneKit.W);
    link(cluster, SceneKit.A, SceneKit.B).cutStreams(true);
    link(cluster, SceneKit.B, SceneKit.A).cutStreams(true);
    cluster.runFor(SceneKit.seconds(15));

    SceneKit.require(
        cluster.world().now() - cluster.world().lastAcknowledged() < Nanos.SECOND, "writes");
    SceneKit.require(cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "nobody is revoked");
    cluster.heal().settle();
  }

  private static Link link(Cluster cluster, NodeId from, NodeId to) {
    return cluster.world().sim().network().link(from, to);
  }
}
