package dev.regent.simulation.mutants.scene.guard;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** H3: the guard and the daemon are killed, and PostgreSQL keeps running (trace T25). */
public final class GuardAndDaemonDie implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(18);
    cluster.node(SceneKit.A).killGuard(false);
    cluster.runFor(SceneKit.millis(1_200)).startDaemon(SceneKit.A);
    cluster.runFor(SceneKit.seconds(1)).settle();
  }
}
