package dev.regent.simulation.mutants.scene.roles;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S2: the primary commits without its standby, and is then powered off. The leader restarts too, so
 * no node remembers how far ahead the primary was. The standby must not be promoted.
 */
public final class LeftBehind implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(22);
    cluster
        .isolate(SceneKit.B)
        .runFor(SceneKit.seconds(8))
        .powerOff(SceneKit.A)
        .powerOff(SceneKit.W);
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(1)).heal();
    cluster.powerOn(SceneKit.W).powerOn(SceneKit.B).runFor(SceneKit.seconds(25));

    SceneKit.require(!cluster.world().server(SceneKit.B).isWritable(), "it was left behind");
    cluster.powerOn(SceneKit.A).settle();
    SceneKit.require(cluster.primary().equals(SceneKit.A), "only a has every row");
  }
}
