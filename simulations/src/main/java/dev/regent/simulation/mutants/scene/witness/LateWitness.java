package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * N1, N2: a witness that connects to a primary without standbys enters S only once it has flushed
 * the earlier commits.
 */
public final class LateWitness implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.keeping(7, ProtectionMode.AVAILABILITY).powerOff(A);
    SceneKit.step(cluster, seconds(20), () -> cluster.state().plan().isPresent());
    cluster.world().sim().network().link(B, W).cutStreams(true);
    require(cluster.runFor(seconds(2)).state().countedWitness().isEmpty(), "w does not count");
    cluster.heal().powerOn(A).settle();
  }
}
