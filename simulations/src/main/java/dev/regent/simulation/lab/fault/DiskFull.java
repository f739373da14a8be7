package dev.regent.simulation.lab.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.faults.DiskFiller;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;

/**
 * Fills the primary's disk, so that there is no room for WAL or for the daemon's journal until the
 * fault is healed.
 */
final class DiskFull implements Fault {
  static final String NAME = "disk-full";
  private static final int SEGMENTS = 20;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Effect effect() {
    return Effect.EITHER;
  }

  @Override
  public Ready prepare(Scene scene) {
    DiskFiller filler = DiskFiller.of(scene.primary());
    return new Ready() {
      @Override
      public void inject() {
        filler.fill();
        useUpWal(scene);
      }

      @Override
      public void heal() {
        filler.remove();
      }
    };
  }

  /** Uses up the preallocated WAL segments, which would keep the server running for a while. */
  private static void useUpWal(Scene scene) {
    try (Sql sql = scene.superuser(scene.primary())) {
      for (int segment = 0; segment < SEGMENTS; segment++) {
        sql.run("SELECT pg_switch_wal(), txid_current()");
      }
    } catch (SQLException | DrillFailed noRoom) {
      // The server failed for lack of space, as intended.
    }
  }
}
