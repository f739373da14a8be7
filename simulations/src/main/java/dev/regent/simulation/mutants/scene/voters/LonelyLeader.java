package dev.regent.simulation.mutants.scene.voters;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** L8: all voters hear the leader, but the leader hears none of them. */
public final class LonelyLeader implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(8);
    cluster.cut(SceneKit.A, SceneKit.W).cut(SceneKit.B, SceneKit.W).runFor(SceneKit.millis(500));

    cluster.killPostmaster(SceneKit.A, false);

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(15));
    cluster.heal().settle();
  }
}
