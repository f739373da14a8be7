package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.List;

/** The standard transactions of pgbench. */
record PgbenchLoad(String name, List<String> options) implements Load {
  static final Load CLIENTS = new PgbenchLoad("clients", List.of("--client=8"));
  static final Load SESSIONS = new PgbenchLoad("sessions", List.of("--client=400", "--rate=200"));

  private static final int SCALE = 10;
  private static final long UNDER_WAY = 1L << 20;

  @Override
  public Running begin(Place place) throws SQLException {
    PgBench bench = PgBench.at(place);
    if (!hasTables(place)) {
      bench.initialize(SCALE);
    }
    return Growth.await(place, UNDER_WAY, () -> bench.start(options));
  }

  private static boolean hasTables(Place place) throws SQLException {
    try (Sql sql = Sql.at(place.primary(), place.client(), Sql.Patience.LONG)) {
      return !sql.value("SELECT to_regclass('pgbench_accounts')").isEmpty();
    }
  }
}
