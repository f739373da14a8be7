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
    // After an upgrade, a standby gets 10 s to connect to the new primary before the leader may
    // remove it from S (U5). These 6 s plus the suspect time must stay below that limit.
    cluster.runFor(seconds(6)).powerOff(A).expectPrimary(B, seconds(30));
    cluster.heal().powerOn(A).settle();
  }
}
