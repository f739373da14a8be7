package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/**
 * N10: when the witness's WAL store reaches its size limit, the primary commits alone in
 * availability mode, and commits wait in protection mode.
 */
public final class FullStore implements Directed {
  @Override
  public void play() {
    for (ProtectionMode mode : List.of(ProtectionMode.AVAILABILITY, ProtectionMode.PROTECTION)) {
      Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(8, mode));
      cluster.world().server(A).strain().load(true);
      cluster.runFor(seconds(40)).world().server(A).strain().load(false);
      int before = cluster.world().acknowledged();
      boolean continues = cluster.runFor(seconds(2)).world().acknowledged() > before;
      require(
          continues == (mode == ProtectionMode.AVAILABILITY)
              && continues == cluster.state().sync().isAlone(),
          mode + " keeps its promise");
      cluster.powerOn(B).settle();
    }
  }
}
