package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.journal.Entry;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.WitnessSteps;

/**
 * Z3, N2: the witness keeps WAL in a cluster that needs k = 2 to have every commit in two zones. In
 * protection mode, the witness confirms commits with k = 1 when all standbys are cut off, and k
 * rises again when they return.
 */
public final class WitnessBehindZones implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(47, ProtectionMode.PROTECTION);
    cluster.ask(WitnessSteps.enable(SceneKit.W)).runFor(SceneKit.seconds(5));
    SceneKit.require(cluster.state().sync().confirmations() == 2, "the zones keep their k");

    for (NodeId standby : cluster.standbys()) {
      cluster.world().sim().network().link(SceneKit.A, standby).cutStreams(true);
    }
    cluster.runFor(SceneKit.seconds(8)).expectService(SceneKit.seconds(1));
    SceneKit.require(cluster.state().countedWitness().isPresent(), "the witness confirms commits");
    cluster.heal().settle();

    for (Entry entry : cluster.ledger().all()) {
      SceneKit.require(
          entry.state().syncRule().required() == 1
              || !entry.state().syncRule().standbys().contains(SceneKit.W),
          "the witness confirms only with k = 1");
    }
  }
}
