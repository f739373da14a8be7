package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.ZoneSteps;

/**
 * Z1: the standby in the primary's zone has its zone removed. Commits must stay in two zones,
 * because a node without a zone may be in any zone.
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
