package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/**
 * R6: both data nodes lose power. The primary returns and serves again, with only the witness
 * confirming its commits.
 */
public final class PrimaryReturnsAlone implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.keeping(3, ProtectionMode.PROTECTION);
    cluster.powerOff(A).powerOff(B).runFor(seconds(5));
    cluster.powerOn(A).expectPrimary(A, seconds(40)).expectService(seconds(5));
    cluster.powerOff(A).powerOn(B).expectPrimary(B, seconds(30)).requireNothingLost();
  }
}
