package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Measures what the pooler adds to a switchover and a failover, and what it costs at other times.
 */
abstract class PoolerSpeedSteps extends PooledCluster {
  private static final int RUNS = BENCHMARK ? 5 : 1;
  private static final long ALLOWANCE_MILLIS = 200;

  private static final String IS_PAUSED =
      "cd /; runuser -u regent-pooler -- psql -XAt -h /run/regent-pooler/orders-transaction -p 6432"
          + " -U pgbouncer -c 'SHOW STATE' | grep -qx 'paused|yes'";
  private static final String CLIENTS =
      """
      echo 'INSERT INTO load DEFAULT VALUES' >fifty.sql
      systemd-run -qG -u load-fifty pgbench -n -c 50 -R 100 -T 100000 -f /root/fifty.sql \\
        "host=$pooler port=6432 dbname=postgres user=app password=secret"
      """;

  /** PgBouncer as an administrator would configure it, with the same TLS and the same pool size. */
  private static final String BY_HAND =
      """
      set -e
      install -d -o postgres /run/by-hand && cd /run/by-hand
      managed=/run/regent-pooler/orders-transaction
      install -o postgres $managed/{server.pem,client.pem,authority.crt} .
      echo '"app" "secret"' >users.txt
      { printf '[databases]\\n* = host=%s\\n[pgbouncer]\\n' $server
        printf 'listen_addr = *\\nlisten_port = 7432\\n'
        printf 'auth_type = scram-sha-256\\nauth_file = users.txt\\nunix_socket_dir =\\n'
        grep -E '^(pool_mode|default_pool_size|client_tls|server_tls)' $managed/pgbouncer.ini |
          sed "s#$managed/##"; } >pgbouncer.ini
      systemd-run -qG -u by-hand --uid=postgres --same-dir pgbouncer pgbouncer.ini
      """;

  /** Commits one row after another, until its session ends. Times are those of the wall clock. */
  private static final class Probe implements AutoCloseable {
    private final List<Long> commits = Collections.synchronizedList(new ArrayList<>());
    private final Connection connection;
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::write);

    Probe(Connection connection) {
      this.connection = connection;
    }

    void start() {
      thread.start();
    }

    private void write() {
      try (PreparedStatement insert =
          connection.prepareStatement("INSERT INTO load VALUES ('probe')")) {
        while (true) {
          insert.execute();
          commits.add(System.currentTimeMillis());
          Await.pass(Duration.ofMillis(10));
        }
      } catch (SQLException ended) {
        // The tests judge a probe by its commits.
      }
    }

    void awaitCommits() {
      int before = commits.size();
      Await.until(Launcher.WAIT_LIMIT, "the probe commits", () -> commits.size() > before + 10);
    }

    Duration longestGap() {
      List<Long> all = List.copyOf(commits);
      return Duration.ofMillis(
          IntStream.range(1, all.size())
              .mapToLong(i -> all.get(i) - all.get(i - 1))
              .max()
              .orElseThrow());
    }

    @Override
    public void close() throws SQLException {
      connection.abort(Runnable::run);
    }
  }

  /** One run, with a client that is connected directly to the old primary and a pooled one. */
  private record Run(NodeId primary, NodeId pooler, Probe old, Probe pooled) {}

  /** Returns when the newest primary was opened to clients. All machines share one clock. */
  private long opened() {
    String time =
        hosts.run(
            W, "regent history --spans 2>/dev/null | grep -w opened | sort | tail -1 | cut -c -23");
    return Instant.parse(time.strip().replace(' ', 'T') + "Z").toEpochMilli();
  }

  @Test
  @Order(20)
  void thePoolerAddsLittleToASwitchover() throws IOException, SQLException {
    List<Long> direct = new ArrayList<>();
    List<Long> added =
        measure(run -> {
          run.pooled().start();
          run.pooled().awaitCommits();
          switchOver(run.primary(), "");
          run.pooled().awaitCommits();
          direct.add(opened() - run.old().commits.getLast());
          return run.pooled().longestGap().toMillis() - direct.getLast();
        });
    System.out.printf(
        "switchovers took %s ms, and a pooled client waited %s ms more%n", direct, added);
    assertWithinAllowance(added);
  }

  @Test
  @Order(21)
  void queuedClientsRunSoonAfterAFailover() throws IOException, SQLException {
    List<Long> later =
        measure(run -> {
          hosts.cutPower(run.primary());
          hosts.await(run.pooler(), IS_PAUSED);
          run.pooled().start();
          run.pooled().awaitCommits();
          return run.pooled().commits.getFirst() - opened();
        });
    System.out.printf("failovers: a queued client committed %s ms after the opening%n", later);
    assertWithinAllowance(later);
  }

  private static void assertWithinAllowance(List<Long> millis) {
    if (BENCHMARK) {
      assertThat(median(millis.stream())).isLessThanOrEqualTo(ALLOWANCE_MILLIS);
    }
  }

  private List<Long> measure(ToLongFunction<Run> change) throws IOException, SQLException {
    List<Long> results = new ArrayList<>();
    while (results.size() < RUNS) {
      NodeId primary = awaitServing();
      NodeId pooler = others(primary).getFirst();
      hosts.run(W, "pooler=%s; %s".formatted(pooler, CLIENTS));
      hosts.awaitOutput(
          W, "regent status", "^%s +6432 +transaction +serving +. +5\\d".formatted(pooler));
      try (Probe old = direct(primary);
          Probe pooled = new Probe(connect(pooler, "app"))) {
        old.start();
        old.awaitCommits();
        results.add(change.applyAsLong(new Run(primary, pooler, old, pooled)));
      }
      hosts.attempt(W, "systemctl stop load-fifty");
      if (hosts.init(primary).isEmpty()) {
        hosts.powerOn(primary);
      }
    }
    return results;
  }

  private Probe direct(NodeId node) {
    return new Probe(
        connect(Topology.CLIENT_BY_HOSTS, url(node, "app").replace(":6432/", ":5432/")));
  }

  @Test
  @Order(22)
  void throughputMatchesAPgBouncerThatIsConfiguredByHand() {
    NodeId primary = awaitServing();
    hosts.run(primary, "server=%s; %s".formatted(hosts.address(primary), BY_HAND));
    hosts.await(W, client(primary, 7432, "", "SELECT 1"));
    Map<Integer, List<Long>> rates = new TreeMap<>();
    for (int run = 0; run < RUNS; run++) {
      for (int port : List.of(5432, 6432, 7432)) {
        rates.computeIfAbsent(port, _ -> new ArrayList<>()).add(rate(primary, port));
      }
    }
    hosts.run(primary, "systemctl stop by-hand");
    System.out.println("statements per second, by port: " + rates);
    if (BENCHMARK) {
      assertThat(median(rates.get(6432).stream()) * 100)
          .isGreaterThanOrEqualTo(median(rates.get(7432).stream()) * 95);
    }
  }

  /** The run has no time limit, because on a busy machine the 50 logins could use all of it. */
  private long rate(NodeId node, int port) {
    String command =
        "pgbench -n -c 50 -t 1000 -f <(echo 'SELECT 1') 'host=%s port=%d dbname=postgres user=app"
                .formatted(node, port)
            + " password=secret' | sed -n 's/^tps = \\([0-9]*\\).*/\\1/p'";
    return Long.parseLong(hosts.run(W, command).strip());
  }

  private static long median(Stream<Long> values) {
    List<Long> sorted = values.sorted().toList();
    return sorted.get(sorted.size() / 2);
  }
}
