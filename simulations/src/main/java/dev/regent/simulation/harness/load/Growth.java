package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Waits until a load has taken effect on a server, for example until the load has generated a given
 * amount of WAL.
 */
final class Growth {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private Growth() {}

  /** Starts the work, and returns when the primary has written that many more bytes of WAL. */
  static Load.Running await(Load.Place place, long bytes, Work work) throws SQLException {
    try (Sql primary = Sql.at(place.primary(), place.superuser(), Sql.Patience.LONG)) {
      String begin = primary.value("SELECT pg_current_wal_insert_lsn()");
      return await(
          work.begin(),
          "the load writes %d MB".formatted(bytes >> 20),
          primary,
          "SELECT pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '%s') >= %d"
              .formatted(begin, bytes));
    }
  }

  /** Returns the running load once the query yields true. Stops the load if the wait fails. */
  static Load.Running await(Load.Running running, String what, Sql sql, String question) {
    try {
      Await.until(LIMIT, what, () -> isTrue(sql, question));
      return running;
    } catch (DrillFailed failed) {
      running.stop();
      throw failed;
    }
  }

  private static boolean isTrue(Sql sql, String question) {
    try {
      return sql.isTrue(question);
    } catch (SQLException failed) {
      throw new DrillFailed("a server under load broke off: " + failed.getMessage(), failed);
    }
  }

  /** Work that can be started. */
  interface Work {
    Load.Running begin() throws SQLException;
  }
}
