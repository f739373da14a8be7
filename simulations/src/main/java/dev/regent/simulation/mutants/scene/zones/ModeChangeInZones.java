package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * Z2: the configured number of synchronous standbys is one, but k is higher so that every commit is
 * in two zones. An operator changes the replication mode, which must not lower k to the configured
 * number.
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
