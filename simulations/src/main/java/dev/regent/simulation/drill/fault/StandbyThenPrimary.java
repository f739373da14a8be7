package dev.regent.simulation.drill.fault;

import dev.regent.controller.voter.Effect;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.ManagedCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Lets the witness keep WAL, kills the standby's node, and kills the primary's node after clients
 * have written for a while. The standby's node then restarts while the primary is still down. It
 * must take over without losing the commits that it missed, which it can get only from the witness.
 */
final class StandbyThenPrimary implements Fault {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration WRITING = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "standby-then-primary";
  }

  @Override
  public Effect effect() {
    return Effect.DOWN;
  }

  @Override
  public Ready prepare(Scene scene) {
    boolean isEnabled =
        scene.cluster() instanceof LocalCluster cluster && cluster.plan().terms().witnessWal();
    if (!isEnabled) {
      ask(scene, "enable-witness-wal", Map.of("node", scene.witness().name()));
    }
    awaitWitness(scene, "state = 'streaming' AND backend_start < now() - interval '2 s'");
    return new Ready() {
      @Override
      public void inject() {
        Signals.killNode(scene.cluster(), scene.standby().node());
        awaitWitness(scene, "sync_state = 'quorum'");
        Await.pass(WRITING);
        Signals.killNode(scene.cluster(), scene.primary().node());
      }

      @Override
      public void heal() {
        scene.cluster().control(scene.standby().node()).release();
        try {
          Await.until(
              LIMIT,
              "the standby has taken over",
              () ->
                  scene
                      .cluster()
                      .status()
                      .filter(status -> status.phase().equals("primary"))
                      .flatMap(ClusterStatus::primary)
                      .equals(Optional.of(scene.standby().node())));
        } finally {
          scene.cluster().control(scene.primary().node()).release();
        }
        if (!isEnabled) {
          ask(scene, "disable-witness-wal", Map.of());
        }
      }
    };
  }

  private static void ask(Scene scene, String command, Map<String, Object> fields) {
    if (!(scene.cluster() instanceof ManagedCluster cluster)) {
      throw new DrillFailed("only Regent's witness can keep WAL");
    }
    Await.result(
        LIMIT,
        command,
        () -> cluster.ask(scene.witness(), command, fields),
        CommandAnswer::isAccepted);
  }

  private static void awaitWitness(Scene scene, String condition) {
    try (Sql primary = scene.superuser(scene.primary())) {
      Await.until(
          LIMIT,
          "the witness has " + condition,
          () -> {
            try {
              return primary.isTrue(
                  "SELECT count(*) > 0 FROM pg_stat_replication WHERE replay_lsn IS NULL AND "
                      + condition);
            } catch (SQLException failed) {
              throw new DrillFailed("the primary does not answer: " + failed.getMessage());
            }
          });
    }
  }
}
