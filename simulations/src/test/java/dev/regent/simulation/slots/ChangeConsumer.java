package dev.regent.simulation.slots;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

/**
 * A change-capture connector that creates its slot whenever a primary lacks it. It stays connected
 * to standbys too, so that it looks for the slot as early as any client can.
 */
final class ChangeConsumer implements AutoCloseable {
  private static final Pattern ROW =
      Pattern.compile("public\\.captured: INSERT: id\\[integer]:(\\d+)");
  private static final Duration PAUSE = Duration.ofMillis(20);

  final Set<Integer> seen = ConcurrentHashMap.newKeySet();
  final AtomicInteger slotsCreated = new AtomicInteger();

  private final String slot;
  private final boolean streams;
  private final List<Thread> threads;
  private volatile boolean reading = true;
  private volatile boolean closed;
  private volatile String lastError = "none";

  /** One that streams uses a replication connection, and a failover slot where there are such. */
  ChangeConsumer(String slot, boolean streams, List<Server> servers, Login login) {
    this.slot = slot;
    this.streams = streams;
    this.threads = servers.stream().map(server -> new Thread(() -> run(server, login))).toList();
    threads.forEach(Thread::start);
  }

  /** A consumer that does not read falls behind, but still looks for its slot. */
  void setReading(boolean wanted) {
    reading = wanted;
  }

  private void run(Server server, Login login) {
    String url =
        "jdbc:postgresql://%s/%s?sslmode=disable&preferQueryMode=simple&assumeMinServerVersion=13%s"
            .formatted(server.endpoint(), login.database(), streams ? "&replication=database" : "");
    while (!closed) {
      try (Connection connection =
              DriverManager.getConnection(url, login.user(), login.password());
          Statement statement = connection.createStatement()) {
        while (!closed && attend(statement)) {
          Await.pass(PAUSE);
        }
      } catch (SQLException failed) {
        lastError = String.valueOf(failed.getMessage());
        Await.pass(PAUSE);
      }
    }
  }

  /** Returns whether the connection can be used again. */
  private boolean attend(Statement statement) throws SQLException {
    if (statement.executeQuery("SELECT 1 WHERE pg_is_in_recovery()").next()) {
      return true;
    }
    boolean failover =
        streams && statement.getConnection().getMetaData().getDatabaseMajorVersion() >= 17;
    String create =
        ("SELECT pg_create_logical_replication_slot('%s', 'test_decoding'%s)"
                + " WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '%1$s')")
            .formatted(slot, failover ? ", failover => true" : "");
    if (statement.executeQuery(create).next()) {
      slotsCreated.incrementAndGet();
    }
    if (!reading) {
      return true;
    }
    if (streams) {
      stream(statement.getConnection().unwrap(PGConnection.class));
    } else {
      poll(statement);
    }
    return !streams;
  }

  /** Confirms changes only after they have arrived. */
  private void poll(Statement statement) throws SQLException {
    String last = "";
    try (ResultSet changes =
        statement.executeQuery(
            "SELECT lsn, data FROM pg_logical_slot_peek_changes('%s', NULL, NULL)"
                .formatted(slot))) {
      while (changes.next()) {
        last = changes.getString(1);
        take(changes.getString(2));
      }
    }
    if (!last.isEmpty()) {
      statement.execute("SELECT pg_replication_slot_advance('%s', '%s')".formatted(slot, last));
    }
  }

  private void stream(PGConnection connection) throws SQLException {
    PGReplicationStream stream =
        connection.getReplicationAPI().replicationStream().logical().withSlotName(slot).start();
    while (reading && !closed) {
      ByteBuffer change = stream.readPending();
      if (change == null) {
        stream.forceUpdateStatus();
        Await.pass(PAUSE);
      } else if (take(UTF_8.decode(change).toString())) {
        stream.setFlushedLSN(stream.getLastReceiveLSN());
      }
    }
  }

  /** Returns whether the change ends a transaction. */
  private boolean take(String change) {
    ROW.matcher(change).results().forEach(row -> seen.add(Integer.valueOf(row.group(1))));
    return change.startsWith("COMMIT");
  }

  @Override
  public String toString() {
    return "%s (last error: %s)".formatted(slot, lastError);
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Await::ended);
  }
}
