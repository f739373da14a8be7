package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.List;

/** One client loads 100 MB in each of its transactions. */
record Bulk() implements Load {
  private static final int ROWS = 100_000;
  private static final long UNDER_WAY = 32L << 20;

  @Override
  public String name() {
    return "bulk";
  }

  @Override
  public Running begin(Place place) throws SQLException {
    return Growth.await(
        place,
        UNDER_WAY,
        () ->
            LoadSession.start(
                List.of(place.primary(), place.standby()),
                place.client(),
                Bulk::load,
                place.threads()));
  }

  /** Inserts rows of 1 KB that PostgreSQL does not compress. */
  static void load(Sql sql) throws SQLException {
    sql.run("CREATE TABLE IF NOT EXISTS load_bulk (id int, filler text)");
    sql.run("ALTER TABLE load_bulk ALTER COLUMN filler SET STORAGE PLAIN");
    sql.run("TRUNCATE load_bulk");
    sql.run(
        "INSERT INTO load_bulk SELECT id, repeat('x', 990) FROM generate_series(1, %d) id"
            .formatted(ROWS));
  }
}
