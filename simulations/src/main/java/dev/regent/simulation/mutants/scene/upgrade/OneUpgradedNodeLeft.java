package dev.regent.simulation.mutants.scene.upgrade;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.C;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.UpgradeSteps;

/**
 * U5: just as the upgrade is committed and can no longer be aborted, the primary dies and the
 * volume of one of two standbys stalls. An ordinary failover would need the WAL positions of both
 * standbys (S2). Here the other standby must take over without them, because all upgraded nodes
 * have the same data.
 */
public final class OneUpgradedNodeLeft implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(7);
    UpgradeSteps.start(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.SWITCHING);
    cluster.runFor(millis(100)).world().server(C).volume().stall();
    cluster.powerOff(A).expectPrimary(B, seconds(90)).requireNothingLost();
  }
}
