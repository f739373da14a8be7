package dev.regent.simulation.mutants.scene.sync;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S1, S4: the only standby that confirmed the last writes is promoted. The other member of S lacks
 * them, so k must fall when the new primary leaves S.
 */
public final class PromotedConfirmer implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(33);
    cluster.cutBoth(SceneKit.A, SceneKit.C).runFor(SceneKit.millis(500));
    SceneKit.require(cluster.state().sync().contains(SceneKit.C), "c is still a member of S");

    cluster.powerOff(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(15));

    cluster.heal().powerOn(SceneKit.A).settle().requireNothingLost();
  }
}
