package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.List;

/** Gives the standby a large replay backlog, as if an operator had left replay paused. */
record BacklogLoad() implements Load {
  private static final long BYTES = 1L << 30;

  @Override
  public String name() {
    return "replay";
  }

  @Override
  public Running begin(Place place) throws SQLException {
    try (Sql standby = Sql.at(place.standby(), place.superuser(), Sql.Patience.LONG)) {
      standby.run("SELECT pg_wal_replay_pause()");
      LoadSession writes =
          LoadSession.start(List.of(place.primary()), place.client(), Bulk::load, place.threads());
      try (Running _ = writes) {
        var _ =
            Growth.await(
                () -> resume(place),
                "the standby has %d MB to replay".formatted(BYTES >> 20),
                standby,
                "SELECT pg_wal_lsn_diff(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) >= "
                    + BYTES);
      }
    }
    return () -> resume(place);
  }

  /** Resumes replay, unless the standby has been promoted, which also resumes it. */
  private static void resume(Place place) {
    try (Sql standby = Sql.at(place.standby(), place.superuser(), Sql.Patience.USUAL)) {
      standby.run("SELECT CASE WHEN pg_is_in_recovery() THEN pg_wal_replay_resume()::text END");
    } catch (SQLException | DrillFailed notThere) {
      // A server that restarts resumes replay by itself.
    }
  }
}
