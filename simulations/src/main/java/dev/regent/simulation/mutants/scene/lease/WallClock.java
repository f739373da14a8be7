package dev.regent.simulation.mutants.scene.lease;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** V5: a voter's wall clock is set forward, which must not shorten its lease grant. */
public final class WallClock implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(40);
    cluster.world().mail().keep(RestartedVoter::isOfTheOldHolder);
    cluster.node(SceneKit.W).clock().jumpWall(SceneKit.seconds(100));

    cluster.killPostmaster(SceneKit.A, false);

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(12)).runFor(SceneKit.seconds(4));
    cluster.world().mail().pass();
    cluster.settle();
  }
}
