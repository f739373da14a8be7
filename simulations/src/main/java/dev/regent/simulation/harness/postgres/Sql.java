package dev.regent.simulation.harness.postgres;

import dev.regent.protocol.Endpoint;
import dev.regent.simulation.harness.os.DrillFailed;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;

/** An SQL session of a test client. Only one thread may use it at a time. */
public final class Sql implements AutoCloseable {
  private final Connection connection;
  private final Statement statement;

  private Sql(Connection connection) throws SQLException {
    this.connection = connection;
    this.statement = connection.createStatement();
  }

  /**
   * The timeouts of a session.
   *
   * @param connect the timeout for connecting, and for each response during the login
   * @param answer the timeout for each later response, or zero for none
   */
  public record Patience(Duration connect, Duration answer) {
    /** The timeouts for querying servers that should be healthy. */
    public static final Patience USUAL = new Patience(Duration.ofSeconds(2), Duration.ofSeconds(5));

    /** The timeouts for long-running work. */
    public static final Patience LONG = new Patience(Duration.ofSeconds(5), Duration.ofMinutes(5));
  }

  /** Connects to this server and to no other. */
  public static Sql open(Endpoint endpoint, Login login, Patience patience) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", login.user());
    properties.setProperty("password", login.password());
    properties.setProperty("sslmode", "disable");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "13");
    properties.setProperty("ApplicationName", "regent_drill");
    properties.setProperty("socketFactory", ShortTimeoutSocketFactory.class.getName());
    properties.setProperty("socketFactoryArg", Long.toString(patience.connect().toMillis()));
    properties.setProperty(
        "socketTimeout", Integer.toString(ShortTimeoutSocketFactory.SOCKET_TIMEOUT_SECONDS));
    String url = "jdbc:postgresql://%s/%s".formatted(endpoint, login.database());
    Connection connection = DriverManager.getConnection(url, properties);
    connection.setNetworkTimeout(Runnable::run, (int) patience.answer().toMillis());
    return new Sql(connection);
  }

  /**
   * Opens a session on the given server.
   *
   * @throws DrillFailed with the server's name, if the connection fails
   */
  public static Sql at(Server server, Login login, Patience patience) {
    try {
      return open(server.endpoint(), login, patience);
    } catch (SQLException failed) {
      throw new DrillFailed(
          "cannot connect to %s as %s: %s".formatted(server.node(), login, failed.getMessage()),
          failed);
    }
  }

  /** Returns whether {@link #at} failed because the server accepts no connections at present. */
  public static boolean isNotYetAccepted(DrillFailed failed) {
    return failed.getCause() instanceof SQLException cause && "57P03".equals(cause.getSQLState());
  }

  /** Runs a statement and ignores its result. */
  public void run(String sql) throws SQLException {
    statement.execute(sql);
  }

  /** Returns the first column of the first row, or an empty string for no row or null. */
  public String value(String sql) throws SQLException {
    try (ResultSet rows = statement.executeQuery(sql)) {
      String value = rows.next() ? rows.getString(1) : null;
      return value == null ? "" : value;
    }
  }

  public boolean isTrue(String sql) throws SQLException {
    return value(sql).equals("t");
  }

  /** Returns whether the last statement succeeded with a warning. */
  public boolean hasWarned() throws SQLException {
    return statement.getWarnings() != null;
  }

  /** Aborts the session from another thread, even while it is blocked. */
  public void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException alreadyBroken) {
      // A broken session ends by itself.
    }
  }

  public Connection connection() {
    return connection;
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException alreadyBroken) {
      // The server ends a session whose connection is gone.
    }
  }
}
