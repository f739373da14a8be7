package dev.regent.simulation.mutants.scene.roles;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * S2: the primary is lost, and the standby that confirmed the last rows does not report its
 * position. The other standby reports at once, but lacks those rows and must not be promoted.
 */
public final class TheBetterOneIsSilent implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(23);
    cluster.world().sim().network().link(SceneKit.A, SceneKit.C).cutStreams(true);
    cluster.runFor(SceneKit.millis(1_500)).node(SceneKit.B).freezePostgres(true);

    cluster.powerOff(SceneKit.A);

    cluster.runFor(SceneKit.seconds(40)).heal().powerOn(SceneKit.A).settle();
  }
}
