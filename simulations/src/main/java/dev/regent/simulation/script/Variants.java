package dev.regent.simulation.script;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.SplitMix;
import java.util.List;

/**
 * Chooses the settings for a seed: mostly the usual ones, sometimes another mode, size or profile.
 */
public final class Variants {
  private static final int SEEDS_FOR_ONE_WITH_SPARES = 4;

  private Variants() {}

  public static WorldSettings of(long seed) {
    SplitMix random = new SplitMix(seed * 31 + 7);
    WorldSettings settings = WorldSettings.usual(seed);
    if (random.percent(25)) {
      settings = settings.threeDataNodes();
    }
    if (random.percent(15)) {
      settings = settings.in(ProtectionMode.PROTECTION);
    }
    settings = random.percent(25) ? settings.with(Profile.FAST) : settings;
    if (random.percent(80)) {
      settings = settings.withGuardsRenewing();
      settings = random.percent(15) ? settings.with(Profile.LAN) : settings;
    }
    // Some seeds get spare nodes, which an operator can add later. That choice comes from the seed
    // itself and not from the random generator, so that it does not change the other settings.
    return seed / 2 % SEEDS_FOR_ONE_WITH_SPARES == 1
        ? settings.withSpares(List.of(new NodeId("d"), new NodeId("e")))
        : settings;
  }

  /**
   * Returns the settings of the seed, with the nodes replaced by those of a random {@link
   * ZoneLayout}, which places them in zones.
   */
  public static WorldSettings withZones(long seed) {
    SplitMix random = new SplitMix(seed * 37 + 11);
    WorldSettings settings = random.oneOf(List.of(ZoneLayout.values())).of(of(seed));
    return settings.dataNodes().size() > 2 && random.percent(15)
        ? settings.confirmedBy(2)
        : settings;
  }
}
