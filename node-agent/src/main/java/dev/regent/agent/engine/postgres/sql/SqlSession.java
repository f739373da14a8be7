package dev.regent.agent.engine.postgres.sql;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.WalPosition;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLState;

/**
 * One connection with a deadline on every answer. Values are text, and SQL null is "". Statements
 * are templates with values, as for {@link Sql#of}.
 *
 * <p>The server converts and validates none of the text that it sends, because shared catalogs and
 * configuration files can hold bytes that are invalid in any one encoding. Such bytes are read as
 * {@link #UNREADABLE}.
 *
 * <p><b>Failure modes.</b> After a missed deadline or a lost connection, the session is broken and
 * every further call throws. {@link Sessions} then opens a new one.
 */
public final class SqlSession implements AutoCloseable {
  /**
   * The time limit for the answer to an ordinary statement. A server that misses it is
   * unresponsive.
   */
  public static final Duration ANSWER = Duration.ofMillis(900);

  /** Stands for bytes that are not valid UTF-8. */
  public static final char UNREADABLE = 0xFFFD;

  /**
   * The size limit of a result. The driver holds a whole result in the heap, and a daemon whose
   * heap is full exits. The largest expected results are a 1.4 MB chunk of the files that a standby
   * fetches in an upgrade, and the list of files in pg_wal.
   */
  private static final int MAX_RESULT_MIB = 4;

  /**
   * The limit on the number of values in a result, since even a short value takes up to 200 bytes
   * of the heap. It is enough to list the segments of 2.4 TB of WAL.
   */
  private static final int MAX_RESULT_VALUES = 150_000;

  private static final String PROGRAM_LIMIT_EXCEEDED = "54000";

  private final Connection connection;
  private final Statement statement;
  private final String database;
  private final Map<String, String> constants = new HashMap<>();
  private final Map<String, Sql> prepared = new HashMap<>();

  /** Opens a session that refuses a result which is too large for the heap. */
  public static SqlSession open(String url, Properties properties) throws SQLException {
    properties.setProperty("maxResultBuffer", Integer.toString(MAX_RESULT_MIB << 20));
    return new SqlSession(DriverManager.getConnection(url, properties));
  }

  public SqlSession(Connection connection) throws SQLException {
    this.connection = connection;
    try {
      this.database = connection.unwrap(BaseConnection.class).getQueryExecutor().getDatabase();
      this.statement = connection.createStatement();
      statement.setEscapeProcessing(false);
      statement.execute("SET client_encoding = 'SQL_ASCII'");
    } catch (SQLException failed) {
      connection.close();
      throw failed;
    }
  }

  /** Sets the deadline for all later answers. */
  public SqlSession answerWithin(Duration deadline) throws JobFailed {
    try {
      connection.setNetworkTimeout(Runnable::run, (int) deadline.toMillis());
      return this;
    } catch (SQLException failed) {
      throw failure("set a deadline", failed);
    }
  }

  /** Returns the rows of a query or a replication command. */
  public List<List<String>> rows(@CompileTimeConstant String template, Object... values)
      throws JobFailed {
    return rows(Sql.of(template, values));
  }

  public List<List<String>> rows(Sql sql) throws JobFailed {
    try (ResultSet result = statement.executeQuery(sql.text())) {
      int columns = result.getMetaData().getColumnCount();
      List<List<String>> rows = new ArrayList<>();
      while (result.next()) {
        if (rows.size() >= MAX_RESULT_VALUES / Math.max(1, columns)) {
          throw tooLarge(MAX_RESULT_VALUES + " values", sql);
        }
        List<String> row = new ArrayList<>(columns);
        for (int column = 1; column <= columns; column++) {
          byte[] value = result.getBytes(column);
          row.add(value == null ? "" : new String(value, StandardCharsets.UTF_8));
        }
        rows.add(row);
      }
      return rows;
    } catch (SQLException failed) {
      throw failureOf(sql, failed);
    }
  }

  /** Returns the only row of a query, and fails if there is not exactly one. */
  public List<String> row(@CompileTimeConstant String template, Object... values) throws JobFailed {
    Sql sql = Sql.of(template, values);
    List<List<String>> rows = rows(sql);
    if (rows.size() != 1) {
      throw new JobFailed.Sql("one row expected, got " + rows.size() + " from: " + sql, "02000");
    }
    return rows.getFirst();
  }

  /** Returns the only row of a frequently repeated query. */
  public List<String> preparedRow(Sql sql) throws JobFailed {
    return row("EXECUTE ?", prepare(sql));
  }

  public List<List<String>> preparedRows(Sql sql) throws JobFailed {
    return rows("EXECUTE ?", prepare(sql));
  }

  /** Returns the name of a query's prepared statement, which the server plans only once. */
  private Sql prepare(Sql sql) throws JobFailed {
    Sql name = prepared.get(sql.text());
    if (name == null) {
      name = Sql.identifier("regent_" + prepared.size());
      run("PREPARE ? AS ?", name, sql);
      prepared.put(sql.text(), name);
    }
    return name;
  }

  /** Returns a value that cannot change while the server runs, and asks for it only once. */
  public String constant(@CompileTimeConstant String query) throws JobFailed {
    String known = constants.get(query);
    if (known == null) {
      known = value(query);
      constants.put(query, known);
    }
    return known;
  }

  /** Returns the first column of the only row of a query. */
  public String value(@CompileTimeConstant String template, Object... values) throws JobFailed {
    return row(template, values).getFirst();
  }

  public boolean isTrue(@CompileTimeConstant String template, Object... values) throws JobFailed {
    return value(template, values).startsWith("t");
  }

  public void run(@CompileTimeConstant String template, Object... values) throws JobFailed {
    run(Sql.of(template, values));
  }

  public void run(Sql sql) throws JobFailed {
    try {
      statement.execute(sql.text());
    } catch (SQLException failed) {
      throw failureOf(sql, failed);
    }
  }

  /** Runs a statement that may take long. The usual deadline applies again afterwards. */
  public void runWithin(Duration limit, @CompileTimeConstant String template, Object... values)
      throws JobFailed {
    extendDeadline(limit);
    try {
      run(template, values);
    } finally {
      restoreDeadline();
    }
  }

  /** Works like {@link #runWithin}, for a query that returns one value. */
  public String valueWithin(Duration limit, @CompileTimeConstant String template, Object... values)
      throws JobFailed {
    extendDeadline(limit);
    try {
      return value(template, values);
    } finally {
      restoreDeadline();
    }
  }

  /** Turns a replication connection into a stream of WAL. */
  public CopyDual startReplication(WalPosition from) throws JobFailed {
    String command =
        "START_REPLICATION PHYSICAL %s TIMELINE %d".formatted(from.lsn(), from.timeline().number());
    try {
      return connection.unwrap(PGConnection.class).getCopyAPI().copyDual(command);
    } catch (SQLException failed) {
      throw failure(command, failed);
    }
  }

  private void extendDeadline(Duration limit) throws JobFailed {
    run("SET statement_timeout = ?", limit.toMillis());
    answerWithin(limit.plus(ANSWER));
  }

  private void restoreDeadline() throws JobFailed {
    if (!isBroken()) {
      answerWithin(ANSWER);
      run("RESET statement_timeout");
    }
  }

  /**
   * Tests the connection with a query, since that is the only way to notice that an idle session
   * has ended.
   */
  public boolean answers() {
    try {
      return isTrue("SELECT true");
    } catch (JobFailed lost) {
      return false;
    }
  }

  /** Returns the name that the session's database had at the login. */
  public String database() {
    return database;
  }

  public boolean isBroken() {
    try {
      return connection.isClosed();
    } catch (SQLException failed) {
      return true;
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException alreadyBroken) {
      // Nothing is lost: the server ends a session whose connection is gone.
    }
  }

  private JobFailed.Sql failureOf(Sql sql, SQLException failed) {
    if (String.valueOf(failed.getMessage()).contains("maxResultBuffer")
        && PSQLState.COMMUNICATION_ERROR.getState().equals(failed.getSQLState())) {
      // The driver has stopped in the middle of a row, so it cannot read another answer.
      close();
      return tooLarge(MAX_RESULT_MIB + " MiB", sql);
    }
    return failure(sql.toString(), failed);
  }

  private static JobFailed.Sql tooLarge(String limit, Sql sql) {
    return new JobFailed.Sql(
        "the result exceeds Regent's limit of %s in: %s".formatted(limit, sql),
        PROGRAM_LIMIT_EXCEEDED);
  }

  public static JobFailed.Sql failure(String what, SQLException failed) {
    String state = failed.getSQLState() == null ? "08006" : failed.getSQLState();
    return new JobFailed.Sql(failed.getMessage() + " in: " + what, state);
  }

  /** Returns the first line of a failure's message, without the statement. */
  public static String briefly(Exception failed) {
    return String.valueOf(failed.getMessage()).split("\n| in: ", 2)[0];
  }
}
