package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.C;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;

/** A5: of two standbys with the same WAL, the one with the primary's release is promoted. */
public final class CurrentSuccessor implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(63);
    new ByHand(cluster.world().server(B)).runOlderRelease();
    cluster.runFor(seconds(2)).powerOff(A).expectPrimary(C, seconds(30)).requireNothingLost();
  }
}
