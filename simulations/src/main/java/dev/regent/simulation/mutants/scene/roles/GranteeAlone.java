package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S2: of the two synchronous standbys b and c, only b confirmed the last rows. The primary is lost,
 * and b is granted the primary role but loses power before its promotion. When b is back, both
 * standbys are candidates again, and the leader would rather choose one that has not just failed.
 * But c lacks those rows, and must not be promoted.
 */
public final class GranteeAlone implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(24);
    cluster.world().sim().network().link(SceneKit.A, SceneKit.C).cutStreams(true);
    cluster.runFor(SceneKit.millis(1_500)).powerOff(SceneKit.A);
    SceneKit.step(cluster, SceneKit.seconds(12), () -> isGranted(cluster));

    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(8)).powerOn(SceneKit.B);

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(30));
    cluster.heal().powerOn(SceneKit.A).settle();
  }

  private static boolean isGranted(Cluster cluster) {
    return cluster.state().phase() instanceof Phase.Granted granted
        && granted.holder().node().equals(SceneKit.B);
  }
}
