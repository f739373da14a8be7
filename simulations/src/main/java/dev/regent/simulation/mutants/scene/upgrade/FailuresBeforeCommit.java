package dev.regent.simulation.mutants.scene.upgrade;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.UpgradeSteps;
import java.util.Optional;

/**
 * U3: in a first attempt at a major upgrade, the standby cannot fetch the system catalogs that
 * pg_upgrade has converted on the primary. In a second attempt, the primary dies. The old version
 * has to serve again each time.
 */
public final class FailuresBeforeCommit implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(6);
    Optional<SystemId> old = cluster.state().systemId();
    UpgradeSteps.start(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.LINKING);
    cluster.world().sim().network().link(A, B).cutStreams(true);
    cluster.expectService(seconds(30));
    NodeId source = cluster.heal().settle().primary();

    UpgradeSteps.start(cluster.world());
    UpgradeSteps.stepUntil(cluster, Upgrade.Stage.CONVERTING);
    cluster.powerOff(source).expectPrimaryOtherThan(source, seconds(30));
    cluster.powerOn(source).settle();
    require(cluster.state().systemId().equals(old), "the old version serves");
  }
}
