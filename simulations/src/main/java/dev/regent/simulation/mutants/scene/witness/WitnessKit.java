package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.WitnessSteps;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/** The steps that the scenes of this package share. */
final class WitnessKit {
  private WitnessKit() {}

  static Cluster keeping(long seed, ProtectionMode mode) {
    Cluster cluster =
        Cluster.settled(WorldSettings.usual(seed).in(mode))
            .ask(WitnessSteps.enable(W))
            .runFor(seconds(3))
            .settle();
    require(
        cluster.primary().equals(A) && cluster.node(W).store().extent().isPresent(),
        "w keeps the WAL of a");
    return cluster;
  }

  /** Powers the standby off, and lets the witness confirm commits for a while. */
  static Cluster standingIn(Cluster cluster) {
    cluster.powerOff(cluster.standby()).runFor(seconds(6)).expectService(seconds(1));
    require(cluster.state().sync().members().equals(List.of(W)), "only w is in S");
    return cluster;
  }

  static void requireNoGrant(Cluster cluster) {
    long before = cluster.count(LedgerEvent.PrimaryGranted.class);
    require(
        cluster.runFor(seconds(25)).count(LedgerEvent.PrimaryGranted.class) == before,
        "no node is granted");
  }
}
