package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.suite.RealisticDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Three data nodes, a witness and an application machine under systemd, with PgBouncer installed,
 * and their clients.
 */
abstract class PooledCluster extends PackagedCluster {
  static final List<NodeId> DATA_NODES = List.of(A, B, C);

  /** An application machine. */
  static final NodeId WEB = new NodeId("web");

  private static final String OBJECTS =
      """
      ALTER ROLE shop_app PASSWORD 'secret';
      CREATE ROLE staff;
      CREATE ROLE app LOGIN PASSWORD 'secret';
      CREATE ROLE idle LOGIN PASSWORD 'secret';
      CREATE ROLE changed LOGIN PASSWORD 'secret';
      CREATE ROLE boss LOGIN SUPERUSER PASSWORD 'secret';
      CREATE ROLE expired LOGIN PASSWORD 'secret' VALID UNTIL '2001-01-01';
      CREATE TABLE written (id bigint);
      CREATE TABLE load (client text);
      GRANT ALL ON written, load TO app;
      """;

  /** It ends at its first error, as pgbench's clients do. */
  private static final String PSYCOPG =
      """
      import psycopg, sys, time
      with psycopg.connect(sys.argv[1]) as connection:
          while True:
              connection.execute("INSERT INTO load VALUES (%s)", [sys.argv[2]])
              time.sleep(0.05)
              connection.commit()
              time.sleep(0.05)
      """;

  /** Each client spends half its time in a transaction, so every switchover meets open ones. */
  private static final String START_LOAD =
      """
      rm -f load-*.log
      for node in $nodes; do
        to="host=$node port=6432 dbname=postgres user=app password=secret"
        for mode in simple prepared; do
          printf '%s\\n' 'BEGIN;' "INSERT INTO load VALUES ('$mode-$node');" '\\sleep 150 ms' \\
            'COMMIT;' '\\sleep 150 ms' >$mode-$node.sql
          systemd-run -qG -u load-$mode-$node -p StandardError=file:/root/load-$mode-$node.log \\
            pgbench -n -M $mode -c 4 -T 100000 -f /root/$mode-$node.sql "$to"
        done
        systemd-run -qG -u load-psycopg-$node -p StandardError=file:/root/load-psycopg-$node.log \\
          python3 /root/load.py "$to" psycopg-$node
      done
      """;

  private static final String USE_NEWEST_PGBOUNCER =
      "ln -sf /var/cache/regent/newest/bin/pgbouncer /usr/sbin/ && pgbouncer --version";

  private static final int LOADS = 12;
  private static final String CHANGING = "changing=written|load";
  private static final String TABLESPACE = "/srv/cold";

  private Set<String> contents = Set.of();

  @Override
  final SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithPgBouncer(topology, directory, System.out::println);
  }

  @Override
  protected final void start(Path directory) throws IOException {
    boot("sdpooler", List.of(A, B, C, WEB), directory);
    install();
    if (Boolean.getBoolean("regent.newest-pgbouncer")) {
      DATA_NODES.forEach(node -> hosts.run(node, USE_NEWEST_PGBOUNCER));
    }
    DATA_NODES.forEach(node -> hosts.run(node, "install -d -m 700 -o postgres " + TABLESPACE));
    setUp();
    if (!BENCHMARK) {
      // A stall of a busy machine must not cause a failover.
      hosts.await(A, "regent set-profile relaxed");
    }
    hosts.run(
        A, "xargs -d '\\n' regent settings set", String.join("\n", RealisticDatabase.settings()));
    invite().join();
    database(A).build("tablespace=" + TABLESPACE);
    trustAuthorityOf(A);
    String roles =
        PoolerRuleTable.ROWS.stream()
            .map(PoolerRuleTable.Row::creation)
            .collect(Collectors.joining());
    var _ = database(A).psql().apply(OBJECTS + roles);
  }

  private RealisticDatabase database(NodeId node) {
    return RealisticDatabase.on(
        hosts, node, AS_POSTGRES + "psql -Xq -v ON_ERROR_STOP=1 -h /run/regent/orders/postgres");
  }

  /** Call this when a is still the primary, and the roles will not change any more. */
  final void rememberContents() {
    contents = database(A).fingerprint(CHANGING);
  }

  @Test
  @Order(25)
  final void everyNodeStillHasTheWholeDatabase() {
    awaitServing();
    assertThat(DATA_NODES)
        .allSatisfy(node -> assertThat(database(node).changesSince(contents, CHANGING)).isEmpty());
  }

  /** No rule admits the application from a data node, and the last one rejects everyone else. */
  final void setRules(String more) {
    String client = hosts.network().topology().host(Topology.CLIENT_BY_HOSTS).address();
    hosts.run(
        A,
        "cat >rules; regent hba set rules",
        """
        local all postgres peer
        host all app,idle,boss,expired,changed,shop_app,regent_pooler %s/32 scram-sha-256
        host all app,idle %s/32 scram-sha-256
        host all app,idle,changed %s/32 scram-sha-256
        %shost all all all reject
        """
            .formatted(hosts.address(W), client, hosts.address(WEB), more));
  }

  /**
   * Waits until the cluster is whole, and the three ports of every pooler lead where they should.
   */
  final NodeId awaitServing() {
    awaitMetrics("regent_pooler_up", 9);
    awaitMetrics("regent_redundant", 1);
    String status =
        Await.result(
            Launcher.WAIT_LIMIT,
            "all poolers serve",
            () -> hosts.attempt(W, "regent status").output(),
            text -> primary(text).filter(primary -> serves(text, primary)).isPresent());
    return new NodeId(primary(status).orElseThrow());
  }

  /** Waits until so many samples are 1 on the witness, not counting the application machine. */
  final void awaitMetrics(String name, int count) {
    Await.result(
        Launcher.WAIT_LIMIT,
        "%d samples of %s are 1".formatted(count, name),
        () ->
            matches(
                "(?m)^(%s\\{(?!.*local).*) 1$".formatted(name),
                curlWithBody("http://%s:7480/metrics".formatted(hosts.address(W)))),
        samples -> samples.size() == count);
  }

  private static Optional<String> primary(String status) {
    return matches("(\\w+) is the primary, redundant", status).stream().findFirst();
  }

  private static boolean serves(String status, String primary) {
    return matches("(?m)^ *[abc] .*(streaming)", status).size() == 2
        && matches("(transaction|session) +serving +" + primary, status).size() == 6
        && matches("(read) +serving +[^ %s]".formatted(primary), status).size() == 3;
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  final void switchOver(NodeId primary, String options) {
    NodeId next = DATA_NODES.get((DATA_NODES.indexOf(primary) + 1) % DATA_NODES.size());
    hosts.run(primary, "regent switchover --yes --target %s %s".formatted(next, options));
  }

  final void switchOverUnderLoad(int times) {
    withoutClientErrors(writers -> {
      for (int i = 0; i < times; i++) {
        switchOver(awaitServing(), "");
        writers.awaitCommits();
        assertNoErrors(writers);
      }
    });
  }

  /** Cuts the primary's power, and returns how many statements of the writers have failed. */
  final int failOver(NodeId primary) throws Exception {
    List<NodeId> survivors = others(primary);
    PooledWriters writers = writers(survivors);
    try (writers;
        Connection first = connect(survivors.get(0), "idle");
        Connection second = connect(survivors.get(1), "idle");
        Connection local = connect(WEB, "idle")) {
      var inFlight =
          inBackground(W, "! " + client(survivors.get(0), 6432, "", "SELECT pg_sleep(9999)"), "");
      hosts.awaitOutput(
          primary,
          psql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"),
          "^1$");
      writers.awaitCommits();
      hosts.cutPower(primary);
      inFlight.join();
      writers.awaitCommits();
      hosts.powerOn(primary);
      awaitServing();
      assertThat(first.createStatement().execute("SELECT 1")).isTrue();
      assertThat(second.createStatement().execute("SELECT 1")).isTrue();
      assertThat(local.createStatement().execute("SELECT 1")).isTrue();
    }
    assertNothingLost(writers);
    return writers.errors().size();
  }

  static List<NodeId> others(NodeId node) {
    return DATA_NODES.stream().filter(other -> !other.equals(node)).toList();
  }

  /** Returns the command with which the client on the witness's machine runs SQL. */
  static String client(NodeId node, int port, String options, String sql) {
    return "psql -XAtqw -d 'host=%s port=%d dbname=postgres user=app password=secret %s' -c \"%s\""
        .formatted(node.equals(WEB) ? "localhost" : node, port, options, sql);
  }

  final String url(NodeId node, String role) {
    return "jdbc:postgresql://%s:6432/postgres?user=%s&password=secret&prepareThreshold=1"
        .formatted(node.equals(WEB) ? "127.0.0.1" : hosts.address(node), role);
  }

  final Connection connect(NodeId node, String role) {
    return connect(node.equals(WEB) ? WEB.name() : Topology.CLIENT_BY_HOSTS, url(node, role));
  }

  final Connection connect(String from, String url) {
    return NetworkNamespaces.call(
        hosts.threads(from),
        () -> {
          try {
            return DriverManager.getConnection(url);
          } catch (SQLException failed) {
            throw new DrillFailed("cannot connect:  " + failed.getMessage(), failed);
          }
        });
  }

  final PooledWriters writers(List<NodeId> nodes) {
    return new PooledWriters(
        nodes.stream().map(node -> url(node, "app")).toList(),
        hosts.threads(Topology.CLIENT_BY_HOSTS));
  }

  /** Runs a step under pgbench, psycopg and pgjdbc on all poolers. No client may see an error. */
  final void withoutClientErrors(Consumer<PooledWriters> step) {
    hosts.write(W, "load.py", PSYCOPG);
    hosts.write(WEB, "load.py", PSYCOPG);
    hosts.run(W, "nodes='a b c'; " + START_LOAD);
    hosts.run(WEB, "nodes=localhost; " + START_LOAD);
    PooledWriters writers = writers(DATA_NODES);
    try (writers) {
      awaitLoad(writers);
      step.accept(writers);
      awaitLoad(writers);
    } finally {
      List.of(W, WEB).forEach(node -> hosts.run(node, "systemctl stop 'load-*'"));
    }
    assertNothingLost(writers);
  }

  private void awaitLoad(PooledWriters writers) {
    NodeId primary = awaitServing();
    query(primary, "DELETE FROM load");
    writers.awaitCommits();
    Await.until(
        Launcher.WAIT_LIMIT,
        "every client writes",
        () -> {
          assertNoErrors(writers);
          return query(primary, "SELECT count(DISTINCT client) FROM load").equals("" + LOADS);
        });
    assertNoErrors(writers);
  }

  final void assertNoErrors(PooledWriters writers) {
    for (NodeId node : List.of(W, WEB)) {
      assertThat(hosts.run(node, "cat load-*.log")).as("errors of pgbench and psycopg").isEmpty();
    }
    assertThat(writers.errors()).as("errors of pgjdbc").isEmpty();
  }

  /** The table has no key, so a repeated COMMIT would leave a row twice. */
  final void assertNothingLost(PooledWriters writers) {
    List<Long> rows =
        query(awaitServing(), "SELECT id FROM written").lines().map(Long::valueOf).toList();
    Set<Long> distinct = Set.copyOf(rows);
    assertThat(rows.size() - distinct.size()).as("repeated rows").isZero();
    assertThat(writers.acknowledged().stream().filter(id -> !distinct.contains(id)))
        .as("lost rows")
        .isEmpty();
  }
}
