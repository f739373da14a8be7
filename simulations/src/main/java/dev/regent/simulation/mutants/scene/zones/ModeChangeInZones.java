package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * Z2: an operator changes the replication mode while the configured number of synchronous standbys
 * is one. Every commit must still be in two zones.
 */
public final class ModeChangeInZones implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(44, ProtectionMode.AVAILABILITY);
    int settled = cluster.events().size();

    cluster.ask(
        new Command.SetMode(Optional.of(ProtectionMode.PROTECTION), Optional.empty(), "ann"));
    cluster.runFor(SceneKit.seconds(1)).settle();

    SceneKit.require(cluster.state().mode() == ProtectionMode.PROTECTION, "the mode has changed");
    ZoneKit.requireTwoZonesSince(cluster, settled);
  }
}
