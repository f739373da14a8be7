package dev.regent.simulation.mutants.scene.outlook;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;
import dev.regent.simulation.world.WorldSettings;

/** Z4: in protection mode, two data nodes cannot commit without each other. */
public final class ProtectedPair implements Directed {
  @Override
  public void play() {
    WorldSettings settings = WorldSettings.usual(72).in(ProtectionMode.PROTECTION);
    Cluster.settled(ZoneLayout.PAIR_AND_WITNESS.of(settings)).zoneClaims().testEachZone();
  }
}
