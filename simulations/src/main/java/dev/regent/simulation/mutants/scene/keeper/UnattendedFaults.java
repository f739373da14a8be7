package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.controller.role.view.Membership;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Collections;
import java.util.TreeMap;

/**
 * G4, G6, G7: a standby takes over if PostgreSQL dies while the primary's daemon is down, or if
 * that daemon stays down for too long.
 */
public final class UnattendedFaults implements Directed {
  @Override
  public void play() {

    Cluster cluster = SceneKit.renewing(65).killDaemon(SceneKit.A).runFor(SceneKit.seconds(5));
    cluster.killPostmaster(SceneKit.A, false).expectPrimary(SceneKit.B, SceneKit.seconds(6));
    cluster = SceneKit.renewing(66).killDaemon(SceneKit.A).runFor(SceneKit.seconds(125));
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(6));
    cluster = SceneKit.renewing(67).killDaemon(SceneKit.A);
    cluster
        .node(SceneKit.W)
        .hint(new TreeMap<>(Collections.singletonMap(SceneKit.A, Membership.State.DOWNED)));
    cluster.runFor(SceneKit.seconds(57));
    SceneKit.require(cluster.isServing(SceneKit.A), "a serves during the grace");
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(8));
  }
}
