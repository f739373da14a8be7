package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Probes;
import dev.regent.simulation.harness.probes.Rows;
import dev.regent.simulation.harness.probes.Writer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Three machines whose clients write during each step, and notice gaps and lost commits. */
abstract class ObservedCluster extends PackagedCluster {
  static final List<NodeId> DATA_NODES = List.of(A, B);
  static final List<NodeId> ALL = List.of(A, B, W);

  /** The installation page's placeholder serves as the password. */
  static final Login APP = new Login("app", "...", "app");

  private static final Duration GAP_LIMIT = Duration.ofSeconds(1);
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(2);
  private static final Duration BEAT = Duration.ofMillis(20);
  private static final String CRASHES =
      "grep -E 'was interrupted|not properly shut down|immediate shutdown|terminated by signal'"
          + " /var/log/regent/orders-postgresql.log || [ $? = 1 ]";
  private static final String RECENT_LOGS =
      "journalctl -q -o cat -u regent -n 80; tail -n 20 /run/regent/orders/guard.log;"
          + " grep ' LOG: ' /var/log/regent/orders-postgresql.log | tail -n 60";
  private static final String COMPLAINTS =
      "journalctl -q -o cat _PID=1"
          + " | grep -E 'left-over|remains running|regent.*(timed out|Failed with)'"
          + " || [ $? = 1 ]";

  private final AcknowledgedRows promised = new AcknowledgedRows();
  private int observations;

  /** Something that an operator does. */
  interface Step {
    void run() throws IOException;
  }

  /**
   * What happened during a step.
   *
   * @param gap the longest time without a commit, for the client of the VIP or that of both hosts
   * @param crashes the lines about an unclean stop that PostgreSQL logged
   * @param complaints the lines about left-over processes and failed stops that systemd logged
   */
  record Observed(Duration gap, List<String> crashes, List<String> complaints) {
    Observed withoutCrash() {
      assertThat(crashes).as("signs of an unclean stop").isEmpty();
      return this;
    }

    Observed clean() {
      assertThat(complaints).as("complaints of systemd").isEmpty();
      return withoutCrash();
    }

    /** Only an idle machine can meet the limit, so it applies only to a benchmark run. */
    void withShortGap() {
      if (BENCHMARK) {
        assertThat(gap).as("the longest write gap").isLessThanOrEqualTo(GAP_LIMIT);
      }
    }
  }

  /** Creates the cluster and the clients' table on machines that have the package. */
  void create() {
    setUp();
    awaitRedundant();
    hosts.run(
        A,
        "cat >rules; regent hba set rules",
        "local all postgres peer\nhost app app 192.0.2.0/24 scram-sha-256\n");
    hosts.await(
        primary(),
        """
        sudo -u postgres psql -h /run/regent/orders/postgres \
        -c "CREATE ROLE app LOGIN PASSWORD '%s'" -c 'CREATE DATABASE app OWNER app'
        """
            .formatted(APP.password()));
    createTable();
  }

  /** Runs a command on all machines at the same time. */
  void onAll(String command) {
    ALL.stream()
        .map(node -> inBackground(node, command, ""))
        .toList()
        .forEach(CompletableFuture::join);
  }

  void awaitRedundant() {
    ALL.forEach(node ->
        hosts.await(
            node,
            "regent status 2>&1 | tee status.log; grep -q 'is the primary, redundant' status.log"));
  }

  NodeId primary() {
    String name = hosts.await(W, "regent status | grep -oP '^orders: \\K\\w+(?= is the primary)'");
    return new NodeId(name.strip());
  }

  NodeId standby() {
    return primary().equals(A) ? B : A;
  }

  /** Runs psql on the witness's machine as the application, until the statement succeeds. */
  String query(String connection, String sql) {
    return hosts
        .await(
            W,
            "PGCONNECT_TIMEOUT=2 PGPORT=5432 PGPASSWORD=%s psql -XAtq -U app -d '%s' -c '%s'"
                .formatted(APP.password(), connection, sql))
        .strip();
  }

  void createTable() {
    query("host=" + Topology.VIP, Rows.TABLE);
  }

  /** Runs a step while clients write, and checks that no commit is lost and no two nodes write. */
  Observed observe(String title, Step step) throws IOException {
    awaitRedundant();
    List<String> crashes = lines(DATA_NODES, CRASHES);
    List<String> complaints = lines(ALL, COMPLAINTS);
    Duration gap = longestGap(title, step);
    assertThat(
            promised.missingIn(
                NetworkNamespaces.call(
                    hosts.threads(Topology.CLIENT_BY_VIP), ObservedCluster::rows)))
        .as("lost commits")
        .isZero();
    List<String> newCrashes = added(crashes, lines(DATA_NODES, CRASHES));
    if (!newCrashes.isEmpty()) {
      lines(DATA_NODES, RECENT_LOGS).forEach(System.out::println);
    }
    return new Observed(gap, newCrashes, added(complaints, lines(ALL, COMPLAINTS)));
  }

  private Duration longestGap(String title, Step step) throws IOException {
    int number = ++observations;
    Writer byVip =
        Writer.start(
            new Writer.Plan(1000 + number, BEAT, List.of(vip())),
            APP,
            hosts.threads(Topology.CLIENT_BY_VIP));
    Probes probes;
    MonotonicTime begin;
    MonotonicTime end;
    try (byVip;
        Probes running = Probes.start(places(), number)) {
      probes = running;
      awaitWrites(probes, byVip);
      begin = ProbeClock.now();
      step.run();
      awaitRedundant();
      awaitWrites(probes, byVip);
      end = ProbeClock.now();
    }
    promised.add(probes.acknowledged());
    promised.add(byVip.commits().acknowledged());
    Duration atVip = Outage.longest(byVip.commits().acknowledged(), begin, end);
    Duration atHosts = Outage.longest(probes.clientCommits().acknowledged(), begin, end);
    System.out.printf(
        "%-40s longest write gap: %5d ms at the VIP, %5d ms with both hosts listed%n",
        title, atVip.toMillis(), atHosts.toMillis());
    assertThat(DualWrites.proven(probes.acknowledged()))
        .as("time with two writable servers")
        .isZero();
    return atVip.compareTo(atHosts) > 0 ? atVip : atHosts;
  }

  private static void awaitWrites(Probes probes, Writer byVip) {
    MonotonicTime since = ProbeClock.now();
    Await.until(
        WRITE_LIMIT,
        "both clients write",
        () ->
            probes.hasWritten(since, Optional.empty())
                && byVip.commits().since(since, Optional.empty()) > 0);
  }

  private Probes.Places places() {
    return new Probes.Places(
        DATA_NODES.stream().map(node -> server(node, hosts.address(node))).toList(),
        APP,
        hosts.threads(Topology.CLIENT_BY_HOSTS),
        node -> hosts.threads(node.name()),
        BEAT.multipliedBy(5));
  }

  private static Server vip() {
    return server(new NodeId("vip"), Topology.VIP);
  }

  /** The data directory is on the machine's own disk, and the writers do not need it. */
  private static Server server(NodeId node, String address) {
    return new Server(node, new Endpoint(address, 5432), Path.of(""));
  }

  private static Map<Integer, BitSet> rows() {
    try {
      return Rows.of(vip(), APP);
    } catch (SQLException failed) {
      throw new DrillFailed("cannot read the rows: " + failed.getMessage(), failed);
    }
  }

  private List<String> lines(List<NodeId> nodes, String command) {
    return nodes.stream()
        .flatMap(node -> hosts.run(node, command).lines().map(line -> node + ": " + line))
        .toList();
  }

  private static List<String> added(List<String> before, List<String> after) {
    List<String> added = new ArrayList<>(after);
    before.forEach(added::remove);
    return added;
  }
}
