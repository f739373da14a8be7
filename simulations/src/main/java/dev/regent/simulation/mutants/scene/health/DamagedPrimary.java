package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.service.health.core.PageRecord;
import dev.regent.agent.service.health.core.RepairPlan;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.ServerObservations;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Q1, Q2, Q4: a damaged page on the primary is noticed, stays on record after a crash, and is
 * repaired by a copy from the standby.
 */
public final class DamagedPrimary implements Directed {
  @Override
  public void play() {
    Instant failure = Instant.EPOCH.plusSeconds(60);
    PageRecord pages =
        PageRecord.of("1", Instant.EPOCH).withFailureAt(failure).withFailureAt(Instant.EPOCH);
    require(
        pages.scanned(Instant.EPOCH, Optional.empty()).damage().isPresent(),
        "neither a crash nor an earlier scan clears the mark");
    require(
        pages.isScanDue(failure, List.of()) && !pages.isScanDue(failure, List.of(B)),
        "a scan follows, but not beside another");
    require(RepairPlan.of(A, List.of(), List.of(A, B)).isEmpty(), "a repair needs a sound copy");

    Cluster cluster = SceneKit.usual(62);
    new ByHand(cluster.world().server(A)).damagePage();
    RepairPlan plan = RepairPlan.of(A, List.of(B), List.of(A)).orElseThrow();
    if (plan.switchover()) {
      cluster
          .ask(new Command.Switchover(Optional.of(B), false, "ann"))
          .expectPrimary(B, seconds(10))
          .settle();
    }
    plan.reinitialize()
        .forEach(node ->
            cluster.ask(
                new Command.RunTask(
                    Optional.of(node), NodeTask.Kind.COPY, Optional.empty(), "ann")));
    cluster.runFor(seconds(3)).settle();
    require(
        new ServerObservations(cluster.world().server(A)).look().warnings().isEmpty(),
        "the damaged copy is replaced");
  }
}
