package dev.regent.simulation.drill.fault;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Replication;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;

/** Creates a standby that has received more WAL than it can replay. */
public final class HeldReplay {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private HeldReplay() {}

  /**
   * Blocks replay with a recovery conflict: a reader uses data that the primary then vacuums and
   * drops. Replay stays blocked until the reader is closed or PostgreSQL terminates it.
   *
   * @param reader a client's session on the standby
   * @param primary a client's session on the primary
   * @param standby a superuser's session on the standby
   */
  public static void by(Sql reader, Sql primary, Sql standby) throws SQLException {
    primary.run("DROP TABLE IF EXISTS held, churned");
    primary.run("CREATE TABLE held AS SELECT generate_series(1, 100) AS id");
    primary.run("CREATE TABLE churned AS SELECT generate_series(1, 1000) AS id");
    awaitReplayed(Replication.position(primary), standby);
    reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
    reader.value("SELECT count(*) FROM held");
    primary.run("DELETE FROM churned");
    primary.run("VACUUM churned");
    primary.run("DROP TABLE held");
    await(standby);
  }

  private static void awaitReplayed(String position, Sql standby) {
    Await.until(
        LIMIT,
        "the standby replays " + position,
        () -> isTrue(standby, "SELECT pg_last_wal_replay_lsn() >= '" + position + "'"));
  }

  /** Returns when the standby has received WAL that it has not replayed. */
  static void await(Sql standby) {
    Await.until(
        LIMIT,
        "the standby has received what it cannot replay",
        () -> isTrue(standby, "SELECT pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()"));
  }

  private static boolean isTrue(Sql sql, String query) {
    try {
      return sql.value(query).equals("t");
    } catch (SQLException failed) {
      throw new DrillFailed("the standby broke off: " + failed.getMessage(), failed);
    }
  }
}
