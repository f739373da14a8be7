package dev.regent.simulation.harness.postgres;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Asks PostgreSQL itself whether the standbys follow a primary. */
public final class Replication {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private Replication() {}

  /**
   * Returns the end of a complete WAL record that the primary has flushed, and that follows all
   * earlier commits.
   *
   * <p>{@code pg_current_wal_flush_lsn()} often returns a page boundary in the middle of a record.
   * On an idle server, the rest of that record is flushed and can be replayed only up to 15 s
   * later. So this method writes a record itself. It does not wait for the standbys.
   */
  public static String position(Sql primary) throws SQLException {
    primary.run("BEGIN");
    primary.run("SET LOCAL synchronous_commit = local");
    String position = primary.value("SELECT pg_logical_emit_message(true, 'regent', 'here')");
    primary.run("COMMIT");
    return position;
  }

  /**
   * Returns why the servers are not redundant, or an empty string if they are. Each standby must
   * receive on the primary's timeline, and must flush and replay a position that the primary
   * reached after this call began. The state {@code streaming} alone is not enough, because a
   * standby can be in that state while it makes no progress.
   */
  public static String missing(Server primary, List<Server> standbys, Login superuser)
      throws SQLException {
    try (Sql sql = Sql.at(primary, superuser, Sql.Patience.USUAL)) {
      String timeline =
          sql.value(
              "SELECT ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))"
                  + "::bit(32)::int");
      String position = position(sql);
      for (Server standby : standbys) {
        try {
          String missing = missing(standby, timeline, position, superuser);
          if (!missing.isEmpty()) {
            return missing;
          }
        } catch (DrillFailed failed) {
          // A standby that has started among many open subtransactions replays, but refuses SQL.
          if (!Sql.isNotYetAccepted(failed)
              || !haveReached(sql, "replay_lsn", position, standbys.size())) {
            throw failed;
          }
        }
      }
      return haveReached(sql, "flush_lsn", position, standbys.size())
          ? ""
          : "a standby has not flushed %s yet".formatted(position);
    }
  }

  // Ask the standby itself what it has replayed. Without writes, it reports that to the primary
  // only every wal_receiver_status_interval, which is 10 s.
  private static String missing(Server server, String timeline, String position, Login superuser)
      throws SQLException {
    try (Sql standby = Sql.at(server, superuser, Sql.Patience.USUAL)) {
      String received =
          standby.value("SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'");
      if (!received.equals(timeline)) {
        return "%s receives on timeline '%s', the primary writes on %s"
            .formatted(server.node(), received, timeline);
      }
      return becomesTrue(standby, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position))
          ? ""
          : "%s has not replayed %s yet".formatted(server.node(), position);
    }
  }

  private static boolean haveReached(Sql primary, String column, String position, int standbys) {
    return becomesTrue(
        primary,
        ("SELECT count(*) >= %d FROM pg_stat_replication"
                + " WHERE state = 'streaming' AND %s >= '%s'")
            .formatted(standbys, column, position));
  }

  private static boolean becomesTrue(Sql server, String query) {
    return Await.holds(
        LIMIT,
        () -> {
          try {
            return server.isTrue(query);
          } catch (SQLException broken) {
            throw new DrillFailed("a server broke off: " + broken.getMessage(), broken);
          }
        });
  }
}
