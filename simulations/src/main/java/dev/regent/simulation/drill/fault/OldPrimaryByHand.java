package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.ManualActions;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Kills the primary's node. After the failover, its server is started with pg_ctl while Regent is
 * still down there, and runs for a while before Regent returns. The server must never be writable
 * in that time. The drill's client on that node tests this by trying to write continuously.
 */
record OldPrimaryByHand() implements Fault {
  private static final Duration START_LIMIT = Duration.ofSeconds(30);
  private static final Duration LOOK = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "old-primary-by-hand";
  }

  @Override
  public Effect effect() {
    return Effect.MOVES;
  }

  @Override
  public Ready prepare(Scene scene) {
    return new Ready() {
      @Override
      public void inject() {
        Signals.killNode(scene.cluster(), scene.primary().node());
      }

      @Override
      public void heal() {
        try {
          new ManualActions(scene.cluster(), scene.primary()).start();
          awaitAnswer(scene);
          Await.pass(LOOK);
        } finally {
          scene.cluster().control(scene.primary().node()).release();
        }
      }
    };
  }

  private static void awaitAnswer(Scene scene) {
    Await.until(
        START_LIMIT,
        "the server that was started by hand answers",
        () -> {
          try (Sql sql = scene.client(scene.primary())) {
            return !sql.value("SELECT pg_is_in_recovery()").isEmpty();
          } catch (SQLException | DrillFailed notYet) {
            return false;
          }
        });
  }
}
