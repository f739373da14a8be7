package dev.regent.simulation.harness.probes;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Replication;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/** The table into which test clients insert rows, and the queries that compare its contents. */
public final class Rows {
  /** The owner of the database creates this table once. */
  public static final String TABLE =
      "CREATE TABLE writes (writer int, sequence int, PRIMARY KEY (writer," + " sequence))";

  private static final int FETCH = 5000;

  private Rows() {}

  /** Returns an INSERT that yields the server's timeline. Like any write, it fails on a standby. */
  static String insert(Commit.Row row) {
    return "INSERT INTO writes VALUES (%d, %d) RETURNING ".formatted(row.writer(), row.sequence())
        + "substr(pg_walfile_name(pg_current_wal_insert_lsn()), 1, 8)";
  }

  /** Returns the rows of a server, by writer. */
  public static Map<Integer, BitSet> of(Server server, Login login) throws SQLException {
    Map<Integer, BitSet> rows = new TreeMap<>();
    try (Sql sql = Sql.open(server.endpoint(), login, Sql.Patience.LONG)) {
      sql.connection().setAutoCommit(false);
      try (Statement statement = sql.connection().createStatement()) {
        statement.setFetchSize(FETCH);
        ResultSet found = statement.executeQuery("SELECT writer, sequence FROM writes");
        while (found.next()) {
          rows.computeIfAbsent(found.getInt(1), writer -> new BitSet()).set(found.getInt(2));
        }
      }
    }
    return rows;
  }

  /**
   * Waits until the standby has replayed all that the primary had written when this was called.
   *
   * @throws DrillFailed if the standby does not catch up within the limit
   */
  public static void awaitReplayed(Sql primary, Sql standby, Duration limit) throws SQLException {
    String position = Replication.position(primary);
    String query = "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position);
    Await.until(
        limit,
        "the standby replays " + position,
        () -> {
          try {
            return standby.isTrue(query);
          } catch (SQLException broken) {
            throw new DrillFailed("the standby broke off: " + broken.getMessage(), broken);
          }
        });
  }
}
