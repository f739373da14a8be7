package dev.regent.agent.tool.drill;

import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.Endpoint;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;

/** An ordinary client that inserts numbered rows into the table {@code regent_drill}. */
public final class DrillClient implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final String DUPLICATE_TABLE = "42P07";

  private final Login login;
  private final CommitLog log = new CommitLog(System.nanoTime());
  private final Thread writer = Thread.ofPlatform().daemon().unstarted(this::write);
  private volatile boolean isClosed;
  private int lastRow;

  /**
   * How the client connects.
   *
   * @param servers the VIP, or all data nodes
   * @param password if empty, pgjdbc reads the user's password file
   */
  public record Login(
      List<Endpoint> servers, String user, String database, Optional<String> password) {
    @Override
    public String toString() {
      return "%s in %s at %s".formatted(user, database, servers);
    }
  }

  private DrillClient(Login login) {
    this.login = login;
  }

  /** Creates the table, and starts to write. A second drill cannot start while the table exists. */
  public static DrillClient start(Login login) throws DrillFailed {
    DrillClient client = new DrillClient(login);
    try (Connection connection = client.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE regent_drill (id integer PRIMARY KEY)");
    } catch (SQLException failed) {
      String remedy =
          DUPLICATE_TABLE.equals(failed.getSQLState())
              ? "If no other drill is running, drop that table."
              : "Check regent hba show, the password in PGPASSWORD or ~/.pgpass, and that the role"
                  + " may create tables.";
      throw new DrillFailed(
          "the client %s cannot create its table: %s. %s"
              .formatted(login, failed.getMessage(), remedy),
          failed);
    }
    client.writer.start();
    return client;
  }

  CommitLog log() {
    return log;
  }

  private Connection connect() throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", login.user());
    login.password().ifPresent(password -> properties.setProperty("password", password));
    properties.setProperty("ApplicationName", "regent_drill");
    properties.setProperty("targetServerType", "primary");
    properties.setProperty("hostRecheckSeconds", "0");
    properties.setProperty("connectTimeout", "1");
    properties.setProperty("socketTimeout", "2");
    properties.setProperty("cancelSignalTimeout", "1");
    SQLException failure = new SQLException("there is no server");
    for (Endpoint server : login.servers()) {
      try {
        return DriverManager.getConnection(Quote.jdbcUrl(server, login.database()), properties);
      } catch (SQLException failed) {
        // Keep the first error that a server has sent, such as a wrong password. It is more
        // informative than the driver's own errors (SQLSTATE class 08), which only say that a
        // server was unreachable or was not the primary.
        boolean isFromServer = !String.valueOf(failure.getSQLState()).matches("null|08...");
        failure = isFromServer ? failure : failed;
      }
    }
    throw failure;
  }

  private void write() {
    while (!isClosed) {
      try (Connection connection = connect();
          PreparedStatement insert =
              connection.prepareStatement("INSERT INTO regent_drill VALUES (?)")) {
        while (!isClosed) {
          insert(insert);
          LockSupport.parkNanos(INTERVAL.toNanos());
        }
      } catch (SQLException failed) {
        log.failed();
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    }
  }

  /**
   * Inserts one row. Like a typical application, the client cancels a slow statement and ignores
   * warnings. If a canceled commit reported success before the standby had it (see S6), the row
   * would therefore count as acknowledged, and the drill would notice its loss.
   */
  private void insert(PreparedStatement insert) throws SQLException {
    insert.setQueryTimeout(1);
    insert.setInt(1, ++lastRow);
    insert.executeUpdate();
    log.committed(lastRow, System.nanoTime());
  }

  /** Counts the acknowledged rows that the primary lacks and that were not counted before. */
  int countLostRows() throws DrillFailed {
    BitSet missing = log.acknowledged();
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id FROM regent_drill WHERE id > 0")) {
      while (rows.next()) {
        missing.clear(rows.getInt(1));
      }
    } catch (SQLException failed) {
      throw new DrillFailed("the rows cannot be checked: " + failed.getMessage(), failed);
    }
    log.forget(missing);
    return missing.cardinality();
  }

  /** Stops writing, and drops the table. */
  @Override
  public synchronized void close() throws DrillFailed {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("DROP TABLE regent_drill");
    } catch (SQLException failed) {
      throw new DrillFailed(
          "the table regent_drill is left in %s; drop it later: %s"
              .formatted(login.database(), failed.getMessage()),
          failed);
    }
  }
}
