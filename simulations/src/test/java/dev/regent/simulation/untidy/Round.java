package dev.regent.simulation.untidy;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The part of the untidy workload that outlives a primary: the tables, the prepared transaction,
 * and what every server must contain at the end.
 */
record Round(Client client, Set<Work> kinds) {
  static final String IS_PREPARED =
      "SELECT count(*) = 1 FROM pg_prepared_xacts WHERE gid = 'untidy'";

  /** Its creation is acknowledged after the checkpoint, so crash recovery has to replay it. */
  private static final String RECENT_DATABASE = Client.DATABASE + "_recent";

  /** Every table has a primary key, because an online upgrade needs one. */
  private static final String TABLES =
      """
      DROP TABLE IF EXISTS marks, shared, locked, reserved, indexed;
      CREATE TABLE marks (work text, opening int, n int, filler text,
        PRIMARY KEY (opening, n, work));
      CREATE TABLE shared (n int PRIMARY KEY, opening int);
      CREATE TABLE locked (n int PRIMARY KEY);
      CREATE TABLE reserved (n int PRIMARY KEY);
      CREATE TABLE indexed (n int PRIMARY KEY, value int);
      INSERT INTO shared SELECT generate_series(1, %d);
      INSERT INTO indexed SELECT n, n FROM generate_series(1, 1000) n\
      """
          .formatted(OpenWork.MULTIXACTS);

  private static final String ROWS =
      """
      SELECT string_agg(line, ', ' ORDER BY line COLLATE "C") FROM (
        SELECT concat_ws(' ', work, opening, count(*)) FROM marks GROUP BY work, opening
        UNION ALL SELECT concat_ws(' ', 'MULTIXACTS', opening, count(*)) FROM shared
          WHERE opening IS NOT NULL GROUP BY opening) lines (line)\
      """;

  /** Removes what the last round has left, and prepares the transaction. It can be repeated. */
  void begin(Server primary) throws SQLException {
    try (Sql sql = client.open(primary, client.superuser().database(), Client.WORKING)) {
      dropAll(sql, "DATABASE", "SELECT datname FROM pg_database WHERE datname ~ '^untidy_'");
      dropAll(sql, "ROLE", "SELECT rolname FROM pg_roles WHERE rolname ~ '^untidy_'");
      if (sql.value("SELECT 1 FROM pg_database WHERE datname = 'untidy'").isEmpty()) {
        sql.run("CREATE DATABASE untidy TEMPLATE template0");
      }
    }
    try (Sql sql = client.open(primary)) {
      if (sql.isTrue(IS_PREPARED)) {
        sql.run("ROLLBACK PREPARED 'untidy'");
      }
      sql.run(TABLES);
      if (kinds.contains(Work.PREPARED)) {
        String mark = "INSERT INTO marks VALUES ('PREPARED', 0, i)";
        sql.run("BEGIN; " + OpenWork.inSubtransactions(preparedRows(), mark));
        if (kinds.contains(Work.EXCLUSIVE_LOCK)) {
          sql.run("LOCK reserved");
        }
        sql.run("PREPARE TRANSACTION 'untidy'");
      }
    }
  }

  /** With this many subtransactions, a new primary's snapshots overflow from its first moment. */
  private int preparedRows() {
    return kinds.contains(Work.SUBTRANSACTIONS) ? OpenWork.SUBTRANSACTIONS : 1;
  }

  private static void dropAll(Sql sql, String type, String names) throws SQLException {
    for (String name = sql.value(names); !name.isEmpty(); name = sql.value(names)) {
      sql.run("DROP %s %s".formatted(type, name));
    }
  }

  /** Makes the primary's next crash recovery, and each standby's next start, begin from now. */
  void checkpoint(Server primary, List<Server> servers) throws SQLException {
    try (Sql sql = client.open(primary)) {
      sql.run("CHECKPOINT");
      String position = sql.value("SELECT pg_current_wal_flush_lsn()");
      for (Server server : servers) {
        if (!server.equals(primary)) {
          restartpoint(server, position);
        }
      }
      String exists = "SELECT 1 FROM pg_database WHERE datname = '%s'".formatted(RECENT_DATABASE);
      if (kinds.contains(Work.CREATE_DATABASE) && sql.value(exists).isEmpty()) {
        sql.run("CREATE DATABASE %s TEMPLATE template0".formatted(RECENT_DATABASE));
      }
    }
  }

  private void restartpoint(Server standby, String position) throws SQLException {
    try (Sql sql = client.open(standby, client.superuser().database(), Client.WORKING)) {
      sql.run(
          """
          DO $$ BEGIN
            WHILE pg_last_wal_replay_lsn() < '%s' LOOP PERFORM pg_sleep(0.02); END LOOP;
          END $$; CHECKPOINT\
          """
              .formatted(position));
    } catch (DrillFailed failed) {
      // A standby that has started among the subtransactions stays closed until they end.
      if (!Sql.isNotYetAccepted(failed)) {
        throw failed;
      }
    }
  }

  void assertIsStillPrepared(Server primary) throws SQLException {
    try (Sql sql = client.open(primary)) {
      if (kinds.contains(Work.PREPARED) && !sql.isTrue(IS_PREPARED)) {
        throw new AssertionError(
            "the acknowledged prepared transaction IS LOST on " + primary.node());
      }
    }
  }

  /** Commits the work, and returns the rows that every server must have. */
  String commit(OpenWork work) throws SQLException {
    List<String> rows = new ArrayList<>(work.commit());
    try (Sql sql = client.open(work.server())) {
      if (kinds.contains(Work.PREPARED)) {
        sql.run("COMMIT PREPARED 'untidy'");
        rows.add("PREPARED 0 " + preparedRows());
      }
      // This logs a complete snapshot, which opens the standbys that have been waiting for one.
      sql.run("CHECKPOINT");
    }
    return String.join(", ", rows.stream().sorted().toList());
  }

  /**
   * Requires exactly these rows, and so none from a transaction that a fault has interrupted. The
   * index and the databases of this name must be usable.
   */
  void require(Server server, String rows, String name) throws SQLException {
    try (Sql sql = client.open(server)) {
      String found = sql.value(ROWS);
      if (!found.equals(rows) || sql.isTrue(IS_PREPARED)) {
        throw new DrillFailed("it has [%s] in place of [%s]".formatted(found, rows));
      }
      sql.run("SET enable_seqscan = off");
      String isIndexed =
          """
          SELECT indisvalid AND (SELECT count(*) = 1 FROM indexed WHERE value = -1)
            FROM pg_index WHERE indexrelid = to_regclass('%s')\
          """
              .formatted(name);
      if (kinds.contains(Work.CREATE_INDEX) && !sql.isTrue(isIndexed)) {
        throw new DrillFailed("the index %s is missing, invalid or incomplete".formatted(name));
      }
    }
    if (kinds.contains(Work.CREATE_DATABASE)) {
      for (String database : List.of(name, RECENT_DATABASE)) {
        try (Sql sql = client.open(server, database, Client.WORKING)) {
          sql.run("SELECT count(*) FROM pg_attribute");
        }
      }
    }
  }
}
