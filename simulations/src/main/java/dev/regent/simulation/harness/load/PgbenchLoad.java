package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;

/** Eight clients of pgbench, as fast as they can. */
record PgbenchLoad() implements Load {
  private static final long UNDER_WAY = 1L << 20;

  @Override
  public String name() {
    return "clients";
  }

  @Override
  public Running begin(Place place) throws SQLException {
    PgBench bench = PgBench.at(place);
    if (!hasTables(place)) {
      bench.initialize();
    }
    return Growth.await(place, UNDER_WAY, bench::start);
  }

  private static boolean hasTables(Place place) throws SQLException {
    try (Sql sql = Sql.at(place.primary(), place.client(), Sql.Patience.LONG)) {
      return !sql.value("SELECT to_regclass('pgbench_accounts')").isEmpty();
    }
  }
}
