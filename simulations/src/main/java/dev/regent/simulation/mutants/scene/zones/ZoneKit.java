package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Zone;
import dev.regent.protocol.journal.Entry;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;

/** The steps that the scenes about zones share. */
public final class ZoneKit {
  static final NodeId D = new NodeId("d");

  private ZoneKit() {}

  /**
   * Returns a settled cluster with two data nodes in each of two zones, and a witness in a third.
   * Its primary is node a, in the zone east.
   */
  static Cluster twoPairs(long seed, ProtectionMode mode) {
    Cluster cluster =
        Cluster.settled(ZoneLayout.TWO_PAIRS_AND_WITNESS.of(WorldSettings.usual(seed).in(mode)));
    SceneKit.require(cluster.primary().equals(SceneKit.A), "a is the primary at first");
    return cluster;
  }

  public static void powerOff(Cluster cluster, Zone zone) {
    cluster.world().settings().nodesIn(zone).forEach(cluster::powerOff);
  }

  /** Runs the world, and returns the longest time without an acknowledged write. */
  public static Duration longestOutage(Cluster cluster, Duration time) {
    World world = cluster.world();
    long end = world.now() + Nanos.of(time);
    long longest = 0;
    while (world.now() < end) {
      cluster.runFor(SceneKit.millis(10));
      longest = Math.max(longest, world.now() - world.lastAcknowledged());
    }
    return Duration.ofNanos(longest);
  }

  /**
   * Requires that in every ledger entry after the first {@code skipped}, a commit needs a
   * confirmation from outside the zone of a and b.
   */
  static void requireTwoZonesSince(Cluster cluster, int skipped) {
    for (Entry entry : cluster.ledger().all().stream().skip(skipped).toList()) {
      SyncSet sync = entry.state().sync();
      SceneKit.require(
          sync.confirmations() > (sync.contains(SceneKit.B) ? 1 : 0),
          "every commit is also in west, but not after " + entry.event());
    }
  }
}
