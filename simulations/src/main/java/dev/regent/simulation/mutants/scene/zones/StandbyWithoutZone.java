package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneSteps;

/**
 * Z1: the zone of the primary's neighbor is removed. Commits stay in two zones, because that
 * standby may be anywhere.
 */
public final class StandbyWithoutZone implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(45, ProtectionMode.AVAILABILITY);
    int settled = cluster.events().size();

    cluster.ask(ZoneSteps.put(SceneKit.B, Zone.NONE)).runFor(SceneKit.seconds(3));

    SceneKit.require(cluster.state().zone(SceneKit.B).isEmpty(), "b has no zone");
    ZoneKit.requireTwoZonesSince(cluster, settled);
  }
}
