package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/**
 * N5, N8, N12: the primary a is lost, and then its successor b. Node a takes over again with all of
 * b's commits, even if it has WAL past the point at which b's timeline forked.
 */
public final class BothPrimariesLost implements Directed {
  @Override
  public void play() {
    for (boolean diverges : List.of(false, true)) {
      Cluster cluster = WitnessKit.keeping(6, ProtectionMode.AVAILABILITY);
      if (diverges) {
        cluster.isolate(A).runFor(millis(300));
      } else {
        SceneKit.step(
            cluster,
            seconds(5),
            () ->
                cluster
                    .world()
                    .server(A)
                    .facts()
                    .flushed()
                    .equals(cluster.world().server(B).facts().flushed()));
      }
      cluster.powerOff(A).expectPrimary(B, seconds(20)).runFor(seconds(4));
      cluster.powerOff(B).heal().powerOn(A);
      cluster.expectPrimary(A, seconds(30)).powerOn(B).settle();
    }
  }
}
