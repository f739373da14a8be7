package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/**
 * N6: the witness loses its WAL store, whose identity the ledger has recorded. The primary fills a
 * new store, and the ledger then records that store's identity instead.
 */
public final class ReplacedStore implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(5, ProtectionMode.PROTECTION));
    cluster.node(W).store().lose();
    cluster.runFor(seconds(2)).expectService(seconds(2));
    cluster.powerOff(A).powerOn(B).expectPrimary(B, seconds(30)).requireNothingLost();
  }
}
