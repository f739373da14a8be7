package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Nanos;

/**
 * G4: a guard that reaches only its own keeper must kill PostgreSQL before the voters' lease grants
 * expire.
 */
public final class IsolatedGuard implements Directed {
  @Override
  public void play() {

    Cluster cluster =
        SceneKit.renewing(63)
            .killDaemon(SceneKit.A)
            .runFor(SceneKit.seconds(10))
            .isolate(SceneKit.A);
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(6)).heal().startDaemon(SceneKit.A).settle();
    cluster = SceneKit.renewing(64).killDaemon(SceneKit.A);
    cluster
        .world()
        .sim()
        .network()
        .link(SceneKit.B, SceneKit.A)
        .delaying(1_500 * Nanos.MILLI, 1_500 * Nanos.MILLI);
    cluster.cutBoth(SceneKit.A, SceneKit.W).runFor(SceneKit.seconds(10)).isolate(SceneKit.A);
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(8));
  }
}
