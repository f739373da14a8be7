package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;

import dev.regent.simulation.script.Cluster;
import java.util.function.Consumer;

/** The loss of each machine, a crash of each server, and a cut of each link. */
public enum BasicFault {
  A_LOST(cluster -> cluster.powerOff(A)),
  B_LOST(cluster -> cluster.powerOff(B)),
  W_LOST(cluster -> cluster.powerOff(W)),
  A_CRASHES(cluster -> cluster.killPostmaster(A, false)),
  B_CRASHES(cluster -> cluster.killPostmaster(B, false)),
  A_B_CUT(cluster -> cluster.cutBoth(A, B)),
  A_W_CUT(cluster -> cluster.cutBoth(A, W)),
  B_W_CUT(cluster -> cluster.cutBoth(B, W));

  private final Consumer<Cluster> strike;

  BasicFault(Consumer<Cluster> strike) {
    this.strike = strike;
  }

  void strike(Cluster cluster) {
    strike.accept(cluster);
  }
}
