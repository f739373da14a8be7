package dev.regent.simulation.mutants.scene.keeper;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.guard.core.HealthNotice;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Node;

/**
 * G9: while the primary's daemon is down, its guard answers the HTTP health check {@code /primary}
 * in its place. The guard must never let that check pass after another node has become the primary.
 */
public final class HealthChecks implements Directed {
  private static final HealthNotice LAST_WORD =
      new HealthNotice(
          new Endpoint("a", 7480), new DatabaseName("orders"), true, false, seconds(1));

  @Override
  public void play() {
    Cluster cluster = SceneKit.renewing(68);
    cluster.killDaemon(A).runFor(seconds(10));
    require(answers(cluster.node(A)), "the guard answers for the primary");
    cluster.freeze(A).expectPrimary(B, seconds(15));
    require(!answers(cluster.node(A)), "a guard that wakes up late does not answer");
  }

  private static boolean answers(Node node) {
    return LAST_WORD
        .passing(node.guard().orElseThrow().state(), seconds(10), node.clock().now())
        .primary();
  }
}
