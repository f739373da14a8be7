package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S4, S2: the more advanced of two synchronous standbys is promoted. The other standby lacks rows
 * that the promoted one confirmed.
 */
public final class LaggingThird implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(24);
    cluster.world().sim().network().link(SceneKit.A, SceneKit.C).cutStreams(true);
    cluster.runFor(SceneKit.millis(1_500)).powerOff(SceneKit.A);

    NodeId next = cluster.expectPrimaryOtherThan(SceneKit.A, SceneKit.seconds(12));
    SceneKit.require(next.equals(SceneKit.B), "b has every row");
    cluster.heal().powerOn(SceneKit.A).settle();
  }
}
