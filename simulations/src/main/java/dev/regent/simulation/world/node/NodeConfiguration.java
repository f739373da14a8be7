package dev.regent.simulation.world.node;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.voter.VoterSetup;
import java.util.Optional;

/** A node's configuration file. A change takes effect when the next daemon starts. */
public final class NodeConfiguration {
  private VoterSetup setup;

  NodeConfiguration(VoterSetup setup) {
    this.setup = setup;
  }

  VoterSetup read() {
    return setup;
  }

  public LeaseTimings lease() {
    return setup.lease();
  }

  public void setTimings(Profile profile) {
    set(setup.database(), profile.lease(), profile.election(), setup.machine());
  }

  public void setDatabase(DatabaseSettings database) {
    set(database, setup.lease(), setup.election(), setup.machine());
  }

  void setMachine(String machine) {
    set(setup.database(), setup.lease(), setup.election(), machine);
  }

  private void set(
      DatabaseSettings database, LeaseTimings lease, ElectionTimings election, String machine) {
    setup =
        new VoterSetup(
            setup.self(),
            database,
            lease,
            election,
            setup.order(),
            setup.settingsHash(),
            machine,
            setup.members(),
            Optional.empty());
  }
}
