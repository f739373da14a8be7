package dev.regent.simulation.mutants.scene.sync;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** S1: in availability mode, a lost or frozen standby stalls writes only briefly. */
public final class LostStandby implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(29);
    cluster.powerOff(SceneKit.B).runFor(SceneKit.millis(800));
    requireService(cluster, 6);
    cluster.powerOn(SceneKit.B).settle();

    cluster.freeze(SceneKit.B).runFor(SceneKit.millis(500));
    requireService(cluster, 6);
    cluster.wake(SceneKit.B).settle();
  }

  private static void requireService(Cluster cluster, int seconds) {
    int before = cluster.world().acknowledged();
    cluster.until(
        "writes are acknowledged",
        SceneKit.seconds(seconds),
        () -> cluster.world().acknowledged() > before + 2);
  }
}
