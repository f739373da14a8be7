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
 * U6: in an online upgrade, the primary dies before the new version's copies have its last changes.
 * The standby's own server has to take over, and not its copy.
 */
public final class SourceLostBeforeDrain implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(9);
    UpgradeSteps.startOnline(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.REPLICATING);
    UpgradeSteps.switchVersions(cluster.settle().world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.STOPPING);
    cluster.powerOff(A).expectPrimary(B, seconds(30)).powerOn(A).settle();
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.ABORTED);
  }
}
