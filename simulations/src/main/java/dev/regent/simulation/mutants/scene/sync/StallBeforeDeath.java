package dev.regent.simulation.mutants.scene.sync;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S1, R1: the primary dies just as its standby recovers from a short stall, so the primary's last
 * report still shows the stall. The leader must not conclude from that report that the standby is
 * lost and commit k = 0, because the standby could then not be promoted.
 */
public final class StallBeforeDeath implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(29);
    cluster.world().server(SceneKit.B).volume().stall();
    cluster.runFor(SceneKit.millis(1_500));
    cluster.world().server(SceneKit.B).volume().mend();
    cluster.runFor(SceneKit.millis(10));
    cluster.powerOff(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(12));
    cluster.powerOn(SceneKit.A).settle();
  }
}
