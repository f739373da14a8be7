package dev.regent.simulation.mutants.scene.zones;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.journal.Entry;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;

/**
 * Z2: the primary's zone loses its power. A standby in the other zone takes over, and its commits
 * must not wait for the standby that was lost together with the primary.
 */
public final class PrimaryZoneLost implements Directed {
  @Override
  public void play() {
    Cluster cluster = ZoneKit.twoPairs(41, ProtectionMode.AVAILABILITY);
    ZoneKit.powerOff(cluster, ZoneLayout.EAST);

    cluster.expectPrimaryOtherThan(SceneKit.A, SceneKit.seconds(6));
    cluster.runFor(SceneKit.seconds(10)).requireNothingLost();

    SceneKit.require(
        cluster.state().sync().confirmations() == 1, "the last standby confirms commits");
    boolean waitedForB =
        cluster.ledger().all().stream()
            .map(Entry::state)
            .filter(state -> state.lastPromoted().isPresent() && !state.isLastPromoted(SceneKit.A))
            .anyMatch(state -> state.syncRule().required() > 1);
    SceneKit.require(!waitedForB, "no commit of the new primary waited for b");
    cluster.powerOn(SceneKit.A).powerOn(SceneKit.B).settle();
  }
}
