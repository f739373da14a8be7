package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.sql.Sql;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;

/**
 * A session that reads the hashes of one table's rows at a time, so that {@link ContentComparison}
 * can compare the live server's rows with the copy's. Each query is a cursor, which takes its
 * snapshot when it is declared, but scans the table only when the first row is fetched.
 */
final class TableReader implements AutoCloseable {
  /**
   * Rows are divided into this many buckets by a hash of their primary key or replica identity, or
   * of all columns if the table has neither.
   */
  static final int BUCKETS = 1 << 14;

  private static final Duration SCAN_LIMIT = Duration.ofDays(7);

  /**
   * Hashes the text form of a row. The columns are wrapped in ROW(...), because the table's own row
   * type could have a user-defined cast to text.
   */
  private static final String HASH = "hashtextextended(ROW(%2$s)::text COLLATE \"C\", 0)";

  private static final String BUCKET = "hashtext(ROW(%3$s)::text COLLATE \"C\") & " + (BUCKETS - 1);
  private static final String IN_BUCKETS =
      " FROM ONLY %1$s WHERE get_bit(decode(?, 'hex'), " + BUCKET + ") = 1";

  private final SqlSession session;

  private TableReader(SqlSession session) {
    this.session = session;
  }

  static TableReader open(ServerContext server, String database) throws JobFailed {
    SqlSession session = new Databases(server).openWithoutTriggers(database);
    try {
      TextSettings.useIn(session);
      session.run(
          "SET statement_timeout = 0; SET row_security = off; SET constraint_exclusion = off;"
              + " SET work_mem = '32MB'; SET enable_hashagg = on; SET cursor_tuple_fraction = 1");
      return new TableReader(session.answerWithin(SCAN_LIMIT));
    } catch (JobFailed failed) {
      session.close();
      throw failed;
    }
  }

  /**
   * Begins the transaction for one query. It locks the table against TRUNCATE, which is not
   * MVCC-safe.
   *
   * <p>The planner evaluates the constant parts of index and statistics expressions, which can run
   * functions of the table's owner. Those must run with the owner's rights and not with Regent's.
   * If the table has such expressions, this method therefore creates a SECURITY DEFINER function of
   * the owner, in which the query is declared. SET ROLE would not do, because the owner's code
   * could run RESET ROLE.
   */
  void begin(ComparedTable table) throws JobFailed {
    if (!table.plannedAs().isEmpty()) {
      session.run(
          "CREATE OR REPLACE FUNCTION pg_temp.as_owner(text) RETURNS void LANGUAGE plpgsql"
              + " SECURITY DEFINER AS 'BEGIN EXECUTE $1; END'");
      execute(
          Sql.of(
              "'ALTER FUNCTION pg_temp.as_owner(text) OWNER TO ' || ?::oid::regrole",
              table.plannedAs()));
    }
    session.run("BEGIN READ ONLY");
    if (!table.isView()) {
      execute(table.statement(Sql.of("LOCK ONLY %1$s IN ACCESS SHARE MODE")));
    }
  }

  /** Returns each bucket with its number of rows and the sum of their hashes. */
  SortedRows buckets(ComparedTable table) throws JobFailed {
    return declare(
        table,
        Sql.of(
            "SELECT bucket, count(*), sum(hash) FROM (SELECT "
                + BUCKET
                + ", "
                + HASH
                + " FROM ONLY %1$s OFFSET 0) hashed (bucket, hash) GROUP BY 1 ORDER BY 1"));
  }

  /** Returns the hash and the physical position of each row in these buckets. */
  SortedRows positions(ComparedTable table, BitSet buckets) throws JobFailed {
    return declare(
        table,
        Sql.of(
            "SELECT "
                + HASH
                + ", ('x' || encode(tidsend(ctid), 'hex'))::bit(48)::bigint"
                + IN_BUCKETS
                + " ORDER BY 1, 2",
            hex(buckets)));
  }

  /**
   * Returns the hash of each row in these buckets, and whether the row was written by a transaction
   * older than {@code transaction}.
   */
  SortedRows ages(ComparedTable table, BitSet buckets, String transaction) throws JobFailed {
    return declare(
        table,
        Sql.of(
            "SELECT "
                + HASH
                + ", age(xmin) NOT BETWEEN 0 AND age(?::xid)"
                + IN_BUCKETS
                + " ORDER BY 1",
            transaction,
            hex(buckets)));
  }

  private static String hex(BitSet buckets) {
    return HexFormat.of().formatHex(Arrays.copyOf(buckets.toByteArray(), BUCKETS / Byte.SIZE));
  }

  private SortedRows declare(ComparedTable table, Sql query) throws JobFailed {
    Sql statement = table.statement(Sql.of("DECLARE sorted_rows NO SCROLL CURSOR FOR ?", query));
    if (table.plannedAs().isEmpty()) {
      execute(statement);
    } else {
      session.run("SELECT pg_temp.as_owner(?)", statement);
    }
    return new SortedRows(session);
  }

  private void execute(Sql expression) throws JobFailed {
    session.run("DO ?", Sql.of("BEGIN EXECUTE ?; END", expression).text());
  }

  /** Releases the snapshot and the lock, if there are any. */
  void end() throws JobFailed {
    if (!session.isBroken()) {
      session.run("ROLLBACK");
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
