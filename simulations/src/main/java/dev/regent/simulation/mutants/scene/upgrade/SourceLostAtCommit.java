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
 * U4, U5: the primary dies just as the upgrade is committed and can no longer be aborted, and the
 * standby has to take over.
 */
public final class SourceLostAtCommit implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(2);
    UpgradeSteps.start(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.SWITCHING);
    cluster.powerOff(A).expectPrimary(B, seconds(20));
    cluster.powerOn(A).settle();
  }
}
