package dev.regent.agent.pooler;

import dev.regent.agent.address.TcpReset;
import dev.regent.agent.postgres.primary.PgBouncers;
import dev.regent.agent.sql.Quote;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.pooler.PoolerReport;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that Regent gives to one running PgBouncer. For one thread at a time. */
final class PgBouncerProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PgBouncerProcess.class);
  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration PAUSE_LIMIT = Duration.ofSeconds(2);

  private final PortFiles files;
  private final Console console;
  private boolean paused;

  /** Connects to the process, which an earlier daemon may have left paused. */
  PgBouncerProcess(PortFiles files) throws IOException {
    this.files = files;
    this.console = Console.open(files.files(), files.socket());
    try {
      this.paused = showsPaused();
    } catch (IOException failed) {
      console.close();
      throw failed;
    }
  }

  boolean isPaused() {
    return paused;
  }

  /**
   * Stops the pools from growing until the next reload, and waits for the logins that are under
   * way. PgBouncer counts a login that a pause interrupts as failed, and then drops clients.
   */
  void finishLogins() throws IOException, InterruptedException {
    console.run("SET default_pool_size = 1");
    long start = System.nanoTime();
    while (!servers("new").isEmpty() && isWithin(PgBouncers.LOGIN_LIMIT, start)) {
      Thread.sleep(STEP);
    }
  }

  /**
   * Holds new transactions. PAUSE is not answered while one is open, so it gets its own session.
   */
  void pause() throws IOException, InterruptedException {
    try (Console other = Console.open(files.files(), files.socket())) {
      other.send("PAUSE");
      long start = System.nanoTime();
      while (!showsPaused()) {
        if (!isWithin(PAUSE_LIMIT, start)) {
          throw new IOException("PgBouncer did not obey PAUSE");
        }
        Thread.sleep(STEP);
      }
    }
    paused = true;
  }

  void resume() throws IOException {
    console.run("RESUME");
    paused = false;
    Thread.startVirtualThread(() -> Console.provokeLookup(files.files(), files.socket()));
  }

  /** Reloads, and checks the result, because PgBouncer also reports success for an invalid file. */
  void reload(Endpoint target) throws IOException {
    console.run("RELOAD");
    for (Console.Row database : console.run("SHOW DATABASES")) {
      if (!database.text("name").equals("pgbouncer")
          && !(database.text("host").equals(target.host())
              && database.number("port") == target.port())) {
        throw new IOException("PgBouncer did not apply its new configuration");
      }
    }
  }

  /** Loads what {@link #abortTransactions} needs, which would take most of a second later. */
  static void prepareToAbort() {
    try {
      TcpReset.rehearse();
    } catch (IOException unable) {
      LOG.debug("A failover will disconnect busy clients: {}", unable.getMessage());
    }
  }

  /** Fails the transactions in flight, which could otherwise wait for a dead server for minutes. */
  void abortTransactions() throws IOException {
    List<Console.Row> active = servers("active");
    if (active.isEmpty()) {
      return;
    }
    try {
      TcpReset.some(
          InetAddress.ofLiteral(active.getFirst().text("local_addr")),
          active.stream().map(row -> (int) row.number("local_port")).collect(Collectors.toSet()),
          (int) active.getFirst().number("port"));
    } catch (IOException | IllegalArgumentException failed) {
      LOG.warn("Disconnecting clients of port {} instead: {}", files.port(), failed.getMessage());
      disconnectLinkedClients();
    }
  }

  private void disconnectLinkedClients() throws IOException {
    for (Console.Row client : console.run("SHOW CLIENTS")) {
      if (!client.text("link").isEmpty()) {
        try (Console other = Console.open(files.files(), files.socket())) {
          other.run("KILL_CLIENT " + client.number("id"));
        } catch (Console.Refused gone) {
          LOG.debug("A client has already left: {}", gone.getMessage());
        }
      }
    }
  }

  /**
   * Describes an open transaction, preferring the one that has been without a statement longest.
   *
   * @param onFormerTarget whether only connections from before the last change of target count
   */
  Optional<String> openTransaction(boolean onFormerTarget) throws IOException {
    return servers("active").stream()
        .filter(server -> !onFormerTarget || server.number("close_needed") == 1)
        .min(Comparator.comparing(server -> server.text("request_time")))
        .map(server ->
            transaction(
                server.text("remote_pid"),
                server.text("user"),
                server.text("database"),
                server.text("application_name")));
  }

  static String transaction(String pid, String role, String database, String application) {
    return Quote.forMessage(
        "the transaction of backend %s (role %s, database %s, application \"%s\")"
            .formatted(pid, role, database, application));
  }

  PoolerReport.Load load() throws IOException {
    List<Console.Row> pools =
        console.run("SHOW POOLS").stream()
            .filter(pool -> !pool.text("database").equals("pgbouncer"))
            .toList();
    return new PoolerReport.Load(
        sum(pools, "cl_active", "cl_waiting"),
        sum(pools, "cl_waiting"),
        pools.stream()
            .mapToLong(pool -> pool.number("maxwait") * 1000 + pool.number("maxwait_us") / 1000)
            .max()
            .orElse(0),
        sum(pools, "sv_active", "sv_idle", "sv_used", "sv_tested", "sv_login"));
  }

  private static int sum(List<Console.Row> rows, String... columns) {
    return (int)
        rows.stream().flatMapToLong(row -> Stream.of(columns).mapToLong(row::number)).sum();
  }

  private List<Console.Row> servers(String state) throws IOException {
    return console.run("SHOW SERVERS").stream()
        .filter(server -> server.text("state").equals(state))
        .toList();
  }

  private boolean showsPaused() throws IOException {
    return console.run("SHOW STATE").stream()
        .anyMatch(row -> row.text("key").equals("paused") && row.text("value").equals("yes"));
  }

  private static boolean isWithin(Duration limit, long start) {
    return System.nanoTime() - start < limit.toNanos();
  }

  @Override
  public void close() throws IOException {
    console.close();
  }
}
