package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;
import java.time.Duration;
import java.util.List;

/**
 * Z3: in protection mode, all standbys outside the primary's zone are lost. Commits can no longer
 * reach two zones, so k falls back to the configured number of synchronous standbys, and commits
 * continue. When all standbys are cut off, commits wait.
 */
public final class OtherZoneLost implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(42, ProtectionMode.PROTECTION);
    ZoneKit.powerOff(cluster, ZoneLayout.WEST);
    Duration outage = ZoneKit.longestOutage(cluster, SceneKit.seconds(8));
    SceneKit.require(outage.compareTo(cluster.thanLease()) < 0, "commits waited for " + outage);

    cluster.powerOn(SceneKit.C).powerOn(ZoneKit.D).settle();
    List<NodeId> standbys = cluster.standbys();
    for (NodeId from : standbys) {
      cluster.world().sim().network().link(from, SceneKit.A).cutStreams(true);
    }
    cluster.runFor(SceneKit.seconds(1));
    int acknowledged = cluster.world().acknowledged();
    cluster.runFor(SceneKit.seconds(15));

    SceneKit.require(
        cluster.world().acknowledged() == acknowledged, "no commit is on the primary alone");
    SceneKit.require(!cluster.state().sync().isAlone(), "a standby can still take over");
    cluster.heal().settle();
  }
}
