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
 * U7, U8: an online upgrade switches to the new version and then back to the old one. The primary
 * dies just as the switch back is committed, and the standby has to take over.
 */
public final class SourceLostAtSwitch implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(3);
    UpgradeSteps.startOnline(cluster.world());
    for (int switches = 0; switches < 2; switches++) {
      UpgradeSteps.stepUntil(cluster, Upgrade.Stage.REPLICATING);
      UpgradeSteps.switchVersions(cluster.settle().world());
      UpgradeSteps.stepUntil(cluster, Upgrade.Stage.SWITCHING);
    }
    cluster.powerOff(A).expectPrimary(B, seconds(20));
    cluster.powerOn(A).settle();
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.ABORTED);
  }
}
