package dev.regent.simulation.mutants.scene.upgrade;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.UpgradeSteps;

/**
 * U5: the standby has not connected yet when the upgraded primary dies. The standby must still be
 * in S at that time, or it could not take over.
 */
public final class SlowStandbyAfterSwitch implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(8);
    UpgradeSteps.startOnline(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.REPLICATING);
    UpgradeSteps.switchVersions(cluster.settle().world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.SYNCHRONIZING);
    cluster.world().sim().network().link(A, B).cutStreams(true);
    // These 6 s plus the suspect time must stay below the 10 s that a standby has to connect before
    // it can leave S (U5).
    cluster.runFor(seconds(6)).powerOff(A).expectPrimary(B, seconds(30));
    cluster.heal().powerOn(A).settle();
  }
}
