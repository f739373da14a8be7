package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/**
 * S8: a primary that is cut off cannot get k = 0 into the ledger, so it must not release its
 * waiting commits. Its successor does release its own, although each checkpoint takes an hour.
 */
public final class CutOffDuringCheckpoint implements Directed {
  @Override
  public void play() {
    Cluster cluster = AloneDuringCheckpoint.withSlowCheckpoints();
    cluster.isolate(A).expectPrimary(B, seconds(20)).expectService(seconds(1));
    cluster.requireNothingLost();
  }
}
