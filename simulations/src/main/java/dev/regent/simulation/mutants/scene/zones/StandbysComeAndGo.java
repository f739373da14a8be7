package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/**
 * Z2: two of three standbys are lost and then return together, while one standby outside the
 * primary's zone stays connected. In every entry of the ledger, S and k must require that each
 * commit reaches two zones.
 */
public final class StandbysComeAndGo implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(43, ProtectionMode.AVAILABILITY);
    int settled = cluster.events().size();

    for (NodeId other : List.of(SceneKit.C, ZoneKit.D)) {
      List<NodeId> pair = List.of(SceneKit.B, other);
      pair.forEach(node -> cutStream(cluster, node));
      cluster.runFor(SceneKit.seconds(15));
      SceneKit.require(cluster.state().sync().members().size() == 1, "one standby is left");
      // The coordinator gets no reports from the primary for a while, so that it learns of both
      // returning standbys at once.
      cluster.heal().world().sim().network().link(SceneKit.A, cluster.leader()).cutMessages(true);
      cluster.runFor(SceneKit.seconds(2)).heal().settle();
    }

    ZoneKit.requireTwoZonesSince(cluster, settled);
  }

  private static void cutStream(Cluster cluster, NodeId standby) {
    cluster.world().sim().network().link(SceneKit.A, standby).cutStreams(true);
  }
}
