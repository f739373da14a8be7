package dev.regent.simulation.mutants.scene.upgrade;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.UpgradeSteps;

/**
 * U9: an operator aborts an online upgrade while the cluster is switching to the new version, and
 * that switch then fails. Replication to the copies, which are the servers of the new version, must
 * continue despite the abort and the failure.
 */
public final class AbortDuringSwitch implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(10);
    UpgradeSteps.startOnline(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.REPLICATING);
    UpgradeSteps.switchVersions(cluster.settle().world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.STOPPING);
    cluster.world().sim().network().link(A, B).cutStreams(true);
    cluster.runFor(millis(200)).ask(new MajorUpgradeCommand.AbortUpgrade("an operator"));
    cluster.until(
        "the switch is canceled",
        seconds(60),
        () -> cluster.count(UpgradeEvent.SwitchCanceled.class) == 1);
    cluster.heal().settle();
    require(
        cluster.state().upgrade().orElseThrow().isReplicating(), "the online upgrade continues");
  }
}
