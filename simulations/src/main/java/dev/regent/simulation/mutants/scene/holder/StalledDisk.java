package dev.regent.simulation.mutants.scene.holder;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** R5: the primary's disk stops taking writes, while a read-only check finds a healthy server. */
public final class StalledDisk implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(17);
    cluster.world().server(SceneKit.A).volume().stall();
    cluster.runFor(SceneKit.seconds(10));
    SceneKit.require(cluster.isServing(SceneKit.B), "the standby serves");

    cluster.world().server(SceneKit.A).volume().mend();
    cluster.settle();
  }
}
