package dev.regent.simulation.mutants.scene.postgres;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** D1: a rewind is interrupted, so the data directory has to be reinitialized. */
public final class Rebuilt implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(48);
    cluster.isolate(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(8));
    cluster.runFor(SceneKit.seconds(2)).heal();
    SceneKit.step(cluster, SceneKit.seconds(10), () -> isBroken(cluster));

    cluster.powerOff(SceneKit.A).runFor(SceneKit.seconds(1)).powerOn(SceneKit.A);

    cluster.runFor(SceneKit.seconds(1)).settle();
  }

  private static boolean isBroken(Cluster cluster) {
    return cluster
        .node(SceneKit.A)
        .agent()
        .flatMap(agent -> agent.state())
        .flatMap(known -> known.facts().observed())
        .filter(seen -> !seen.directoryIntact())
        .isPresent();
  }
}
