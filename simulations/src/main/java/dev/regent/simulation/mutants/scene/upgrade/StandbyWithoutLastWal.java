package dev.regent.simulation.mutants.scene.upgrade;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.C;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.UpgradeSteps;

/**
 * U2: a standby stops receiving WAL just as a major upgrade begins. pg_upgrade must not run while
 * that standby lacks the primary's last WAL.
 */
public final class StandbyWithoutLastWal implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(1);
    cluster.world().sim().network().link(A, C).cutStreams(true);
    cluster.runFor(millis(300));
    UpgradeSteps.start(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.STOPPING);
    cluster.runFor(seconds(5));
    SceneKit.require(
        cluster.count(UpgradeEvent.Sealed.class) == 0, "pg_upgrade waits for the standby");
    cluster.heal().settle();
  }
}
