package dev.regent.simulation.commits;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.migration.Deployment;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Clients of pgjdbc and libpq that cancel, time out, retry and use two-phase commit on one server.
 * They note each row that they were told of or have read, and they ignore warnings.
 */
final class ImpatientClients implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final String INSERT = "INSERT INTO sales VALUES (%d) ON CONFLICT DO NOTHING";
  private static final String PREPARE = "BEGIN; " + INSERT + "; PREPARE TRANSACTION '%1$d'";
  private static final String FINISH = "COMMIT PREPARED '%d'";
  private static final AtomicInteger ROWS = new AtomicInteger();

  private final Launcher hosts;
  private final String address;
  private final Map<String, Set<Integer>> seen = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /** One attempt of a client. It returns the rows that the client has seen. */
  private interface Attempt {
    List<Integer> run(int row) throws SQLException;
  }

  /** Returns when every client has seen a row. */
  ImpatientClients(Launcher hosts, NodeId server) {
    this.hosts = hosts;
    this.address = hosts.address(server);
    start("pgjdbc query timeout", row -> jdbc(row, INSERT));
    start(
        "pgjdbc procedure",
        row -> jdbc(row, "SET statement_timeout = 400", "DO 'BEGIN " + INSERT + "; COMMIT; END'"));
    start("pgjdbc two-phase", row -> jdbc(row, PREPARE, "SELECT pg_sleep(0.3)", FINISH));
    start("pgjdbc retry", this::terminateAndRetry);
    start("pgjdbc reader", _ -> read());
    start(
        "libpq cancel and retry",
        row -> IntStream.range(0, 2).anyMatch(_ -> psql(row, INSERT)) ? List.of(row) : List.of());
    start(
        "libpq two-phase",
        row -> psql(row, PREPARE) && psql(row, FINISH) ? List.of(row) : List.of());
    Await.until(
        Launcher.WAIT_LIMIT,
        "every client sees a row",
        () -> seen.values().stream().noneMatch(Set::isEmpty));
  }

  /** Returns the rows that each client has seen. */
  Map<String, Set<Integer>> seen() {
    return seen;
  }

  private void start(String name, Attempt attempt) {
    Set<Integer> rows = ConcurrentHashMap.newKeySet();
    seen.put(name, rows);
    Runnable work =
        () -> {
          while (!closed) {
            try {
              rows.addAll(attempt.run(ROWS.incrementAndGet()));
            } catch (SQLException failed) {
              // An error promises nothing, so there is no row to note.
            }
            Await.pass(PAUSE);
          }
        };
    threads.add(hosts.threads(Topology.CLIENT_BY_HOSTS).newThread(work));
    threads.getLast().start();
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s/postgres?user=postgres&socketTimeout=5&sslmode=disable"
            .formatted(address));
  }

  private List<Integer> jdbc(int row, String... statements) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(1);
      for (String text : statements) {
        statement.execute(text.formatted(row));
      }
      return List.of(row);
    }
  }

  /** Gives up its connection, has the backend terminated, and repeats the statement. */
  private List<Integer> terminateAndRetry(int row) throws SQLException {
    try (Connection connection = connect()) {
      connection.setClientInfo("ApplicationName", "row " + row);
      connection.setNetworkTimeout(Runnable::run, 400);
      connection.createStatement().execute(INSERT.formatted(row));
      return List.of(row);
    } catch (SQLException timedOut) {
      return jdbc(
          row,
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
              + " WHERE application_name = 'row %d'",
          INSERT);
    }
  }

  private List<Integer> read() throws SQLException {
    try (Connection connection = connect();
        ResultSet result = connection.createStatement().executeQuery("TABLE sales")) {
      List<Integer> rows = new ArrayList<>();
      while (result.next()) {
        rows.add(result.getInt(1));
      }
      return rows;
    }
  }

  /** Presses Ctrl-C in psql after a moment. Returns whether psql showed the statement's success. */
  private boolean psql(int row, String statement) {
    // After a cancel, psql prints only the first result of each -c.
    String command =
        "timeout -s INT -k 2 0.6 psql -X -h %s -U postgres -c \"%s\""
            .formatted(address, statement.formatted(row).replace("; ", "\" -c \""));
    String tag = statement.equals(INSERT) ? "INSERT 0 ." : "PREPARE TRANSACTION|COMMIT PREPARED";
    return hosts
        .attempt(Deployment.CLIENT, command)
        .output()
        .lines()
        .anyMatch(line -> line.matches(tag));
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Await::ended);
  }
}
