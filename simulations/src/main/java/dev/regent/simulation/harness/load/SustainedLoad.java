package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.ClientDatabase;
import dev.regent.simulation.harness.probes.Rows;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A load of 16 pgbench clients that run at full speed and keep running through a series of faults.
 * The caller chooses the size of the database.
 */
public final class SustainedLoad {
  private static final long UNDER_WAY = 1L << 20;
  private static final Duration REPLAY_LIMIT = Duration.ofMinutes(20);

  private SustainedLoad() {}

  /** Fills pgbench's tables, and returns when its clients are at work. */
  public static Load.Running begin(Load.Place place, int scale) throws SQLException {
    ClientDatabase.makeLoginsCheap(place.primary(), place.client());
    PgBench bench = PgBench.at(place);
    bench.initialize(scale);
    try (Sql primary = Sql.at(place.primary(), place.superuser(), Sql.Patience.LONG);
        Sql standby = Sql.at(place.standby(), place.superuser(), Sql.Patience.LONG)) {
      primary.run("ALTER TABLE pgbench_history ALTER mtime TYPE timestamptz");
      // Otherwise the first fault would also be slowed down by writing the newly filled tables to
      // disk.
      primary.run("CHECKPOINT");
      Rows.awaitReplayed(primary, standby, REPLAY_LIMIT);
      standby.run("CHECKPOINT");
    }
    return Growth.await(place, UNDER_WAY, () -> bench.start(List.of("--client=16")));
  }

  /** Returns how many of the server's committed transactions of pgbench began in a period. */
  public static long transactions(Server server, Login client, Instant from, Duration period)
      throws SQLException {
    try (Sql sql = Sql.at(server, client, Sql.Patience.LONG)) {
      return Long.parseLong(
          sql.value(
              "SELECT count(*) FROM pgbench_history WHERE mtime >= '%s' AND mtime < '%s'"
                  .formatted(from, from.plus(period))));
    }
  }
}
