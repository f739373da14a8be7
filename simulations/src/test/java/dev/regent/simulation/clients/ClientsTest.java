package dev.regent.simulation.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.ProbeClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests what docs/clients.md promises for each kind of client, through a switchover and the silent
 * loss of a machine. The cluster has the addresses of a typical Patroni deployment, whose HAProxy
 * file is used unchanged.
 */
@Tag("process")
@Isolated
@ExtendWith(ArchivedClasses.class)
class ClientsTest {
  private static final List<String> PROGRAMS = List.of("haproxy", "pgbouncer", "promtool");
  private static final Path EXAMPLES =
      Path.of(
          System.getProperty("maven.multiModuleProjectDirectory", ".."), "config/examples/clients");

  private static final Map<String, String> ADDRESSES =
      Map.of("a", "10.0.12.9", "b", "10.0.12.4", "w", "10.0.16.11", "c1", "10.0.12.201");
  private static final String PREFIX = "/16";
  private static final String VIP6 = "2001:db8:12::10";
  private static final String READERS = "10.0.12.11";
  private static final ClusterPlan.Vip VIP =
      new ClusterPlan.Vip(
          List.of("10.0.12.10" + PREFIX, VIP6 + "/64"), "eth0", List.of(READERS + PREFIX));
  private static final NodePlan.Ports PORTS = new NodePlan.Ports(8008, 7400, 5432);

  /** The data nodes' names in the HAProxy file for Patroni. */
  private static final Map<String, String> PRINTED = Map.of("a", "mdw", "b", "standby");

  /** A column of HAProxy's statistics. */
  private static final int STATUS = 17;

  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  @Tag("clients")
  void clientsOfEveryKindComeThroughASwitchoverAndASilentDeath() throws IOException {
    assertThat(outages()).allSatisfy(outage -> assertThat(outage).containsOnlyKeys(Way.values()));
  }

  @Test
  @Tag("benchmark")
  void proxiesAddLittleToTheOutage() throws IOException {
    assertThat(outages()).allSatisfy(ClientsTest::areShort);
  }

  /** Returns the outage of each kind of client, in a switchover and after the loss of a machine. */
  private List<Map<Way, Duration>> outages() throws IOException {
    assumeTrue(canHaveHosts(), "root, iproute2, nftables and network namespaces are needed");
    assumeTrue(
        PROGRAMS.stream().allMatch(ClientsTest::isInstalled),
        "Debian's packages haproxy, pgbouncer and prometheus are needed");
    LabSetup site = new LabSetup("clients", directory.resolve("lab"), System.out::println);
    return LabHosts.with(site, this::switchOverAndFailOver);
  }

  private static boolean canHaveHosts() {
    try {
      LabHosts.check();
      return Files.isWritable(Path.of("/run"));
    } catch (CannotStart _) {
      return false;
    }
  }

  private static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
  }

  private LocalCluster started(LabHosts stage) {
    ADDRESSES.forEach((host, address) ->
        stage.run(
            new NodeId(host), List.of("ip", "addr", "add", address + PREFIX, "dev", "eth0"), ""));
    LocalCluster cluster = new LocalCluster(plan(stage), System.out::println);
    stage.endFirst(cluster::close);
    try {
      cluster.start(false);
      cluster.awaitReady();
      startPrograms(new ClientHost(stage), cluster);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return cluster;
  }

  private List<Map<Way, Duration>> switchOverAndFailOver(LabHosts stage) {
    LocalCluster cluster = started(stage);
    ClientHost host = host(stage);
    Monitoring monitoring = new Monitoring(stage, cluster.plan());
    awaitCalm(cluster, monitoring);
    awaitServer(stage, cluster, READERS, "standby");
    NodeId first = primary(cluster);
    NodeId second =
        stage.dataNodes().stream().filter(node -> !node.equals(first)).findFirst().orElseThrow();

    Process patient = patientSession(host, cluster);
    Map<Way, Duration> switchover = strike(cluster, 1, second, () -> switchOver(cluster, second));
    assertThat(patient.isAlive()).as("the switchover was an error: %s", host.logs()).isTrue();
    patient.destroy();
    awaitServer(stage, cluster, VIP6, "primary");
    awaitCalm(cluster, monitoring);
    awaitServer(stage, cluster, READERS, "standby");
    Map<Way, Duration> death = strike(cluster, 2, first, () -> die(stage, cluster, second));
    assertThat(connected(stage, cluster, List.of(second, first)))
        .isEqualTo(ADDRESSES.get(first.name()));
    awaitServer(stage, cluster, VIP6, "primary");
    awaitServer(stage, cluster, READERS, "primary");
    stage.setCarrier(second, true);
    cluster.control(second).release();
    awaitCalm(cluster, monitoring);

    System.out.println("without writes, switchover:   " + switchover);
    System.out.println("without writes, machine died: " + death);
    return List.of(switchover, death);
  }

  private static ClientHost host(LabHosts stage) {
    try {
      return new ClientHost(stage);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Starts a session through the PgBouncer that Regent pauses. */
  private static Process patientSession(ClientHost host, LocalCluster cluster) {
    try {
      return host.startSession(
          "patient",
          "host=127.0.0.1 port=%d dbname=%s user=%s passfile=%s"
              .formatted(
                  Way.PGBOUNCER_BY_VIP.endpoint().port(),
                  cluster.client().database(),
                  cluster.client().user(),
                  cluster.plan().pgpass()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static ClusterPlan plan(LabHosts stage) {
    // The first server in HAProxy's files becomes the first primary.
    ClusterPlan usual =
        stage.plan(
            new ClusterPlan.Terms(
                Profile.DEFAULT, ProtectionMode.AVAILABILITY, 1, List.of(200, 100), false));
    return new ClusterPlan(
        usual.place(),
        usual.programs(),
        usual.terms(),
        Optional.of(VIP),
        usual.nodes().stream().map(ClientsTest::addressed).toList(),
        usual.settings(),
        Optional.of("all"),
        List.of(ADDRESSES.get("c1") + ":" + Way.PGBOUNCER_BY_VIP.endpoint().port()),
        true,
        List.of());
  }

  private static NodePlan addressed(NodePlan node) {
    String address = Objects.requireNonNull(ADDRESSES.get(node.id().name()));
    return new NodePlan(node.id(), node.witness(), address, PORTS, node.files(), node.network());
  }

  private void startPrograms(ClientHost host, LocalCluster cluster) throws IOException {
    host.addAddress("192.168.231.140/32", "lo");
    host.addAddress("2001:db8:12::201/64", "eth0");
    host.startHaproxy("patroni-haproxy", printed());
    host.startHaproxy("haproxy", addressed(Files.readString(EXAMPLES.resolve("haproxy.cfg"))));
    String pgbouncer = Files.readString(EXAMPLES.resolve("pgbouncer.ini"));
    String role = "\"%s\" \"%s\"%n".formatted(cluster.client().user(), cluster.client().password());
    host.startPgbouncer("pgbouncer", pgbouncer, role);
    host.startPgbouncer("pgbouncer-by-vip", byVip(pgbouncer), role + commander(cluster));
  }

  /** Returns the userlist line of the role that pauses PgBouncer, as docs/clients.md describes. */
  private static String commander(LocalCluster cluster) throws IOException {
    Path password = cluster.plan().secrets().resolve("regent_pgbouncer.password");
    return "\"regent_pgbouncer\" \"%s\"%n".formatted(Files.readString(password).strip());
  }

  private String printed() throws IOException {
    try (InputStream file =
        Objects.requireNonNull(getClass().getResourceAsStream("/clients/patroni-haproxy.cfg"))) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Puts this cluster's addresses into the example file, as an operator would. */
  private static String addressed(String haproxy) {
    return haproxy
        .replace("10.0.0.1:", ADDRESSES.get("a") + ":")
        .replace("10.0.0.2:", ADDRESSES.get("b") + ":")
        .replace("port 7480", "port " + PORTS.http());
  }

  /** Switches the example file to its alternative route through the VIP, on another port. */
  private static String byVip(String pgbouncer) {
    return pgbouncer
        .replace("\n* = ", "\n;* = ")
        .replace("\n;* = host=10.0.0.100", "\n* = host=" + VIP.host())
        .replace("listen_port = 6432", "listen_port = " + Way.PGBOUNCER_BY_VIP.endpoint().port())
        .replace("listen_addr = 127.0.0.1", "listen_addr = *")
        .replace("\n;admin_users", "\nadmin_users");
  }

  private static void awaitCalm(LocalCluster cluster, Monitoring monitoring) {
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    assertThat(monitoring.complaints(primary(cluster))).isEmpty();
    String primary = Objects.requireNonNull(PRINTED.get(primary(cluster).name()));
    Await.until(
        LIMIT, "HAProxy has found the one primary", () -> primaries().equals(List.of(primary)));
  }

  private static NodeId primary(LocalCluster cluster) {
    return cluster.status().flatMap(ClusterStatus::primary).orElseThrow();
  }

  private static void switchOver(LocalCluster cluster, NodeId target) {
    CommandAnswer answer = cluster.switchover(target);
    assertThat(answer.isAccepted()).as(answer.text()).isTrue();
  }

  /** Stops a node so that no peer receives a FIN or RST. */
  private static void die(LabHosts stage, LocalCluster cluster, NodeId node) {
    NodeControl control = cluster.control(node);
    control.hold();
    stage.setCarrier(node, false);
    stage.killAll(node);
  }

  /** Returns the servers to which HAProxy sends writers when it uses the file for Patroni. */
  private static List<String> primaries() {
    try (InputStream page = URI.create("http://127.0.0.1:7000/;csv").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> List.of(line.split(",", -1)))
          .filter(line -> line.getFirst().equals("primary") && line.get(STATUS).startsWith("UP"))
          .map(line -> line.get(1))
          .filter(server -> !server.equals("BACKEND"))
          .toList();
    } catch (IOException notYet) {
      return List.of();
    }
  }

  /**
   * Returns the server that libpq finds with the README's settings while the first host is dead.
   * The host appears to be behind a router, so the client gets no error from ARP. Without those
   * settings, the attempt takes two minutes.
   */
  private static String connected(LabHosts stage, LocalCluster cluster, List<NodeId> order) {
    NodeId dead = order.getFirst();
    String mac = stage.run(dead, List.of("cat", "/sys/class/net/eth0/address"), "").strip();
    String route =
        "ip neigh replace %s lladdr %s nud permanent dev eth0"
            .formatted(ADDRESSES.get(dead.name()), mac);
    stage.run(ClientHost.HOST, List.of(route.split(" ", -1)), "");
    String hosts =
        order.stream().map(node -> ADDRESSES.get(node.name())).collect(Collectors.joining(","));
    return ask(
        stage,
        cluster,
        hosts + " target_session_attrs=read-write",
        "SELECT host(inet_server_addr())");
  }

  /** Waits until the server at this address has the role "primary" or "standby". */
  private static void awaitServer(LabHosts stage, LocalCluster cluster, String host, String role) {
    String sql = "SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END";
    Await.until(
        LIMIT, host + " leads to the " + role, () -> ask(stage, cluster, host, sql).equals(role));
  }

  private static String ask(LabHosts stage, LocalCluster cluster, String hosts, String sql) {
    String settings =
        "host=%s dbname=%s user=%s passfile=%s connect_timeout=2"
            .formatted(
                hosts,
                cluster.client().database(),
                cluster.client().user(),
                cluster.plan().pgpass());
    String psql = stage.programs().directory().resolve("psql").toString();
    return stage
        .run(
            ClientHost.HOST,
            List.of("sh", "-c", "\"$@\" || true", "sh", psql, "-XAtc", sql, "-d", settings),
            "")
        .strip();
  }

  private static Map<Way, Duration> strike(
      LocalCluster cluster, int number, NodeId next, Runnable operation) {
    try (Clients clients = Clients.start(cluster, number)) {
      MonotonicTime struck = ProbeClock.now();
      operation.run();
      Await.until(
          LIMIT,
          next + " is the primary",
          () -> cluster.status().flatMap(ClusterStatus::primary).equals(Optional.of(next)));
      clients.awaitAll();
      return clients.outages(struck);
    }
  }

  /**
   * Asserts the limits of docs/clients.md. With the file for Patroni, HAProxy needs three checks, 3
   * s apart, to give up a server that still accepts connections.
   */
  private static void areShort(Map<Way, Duration> outages) {
    Duration vip = Objects.requireNonNull(outages.get(Way.VIP));
    assertThat(outages.get(Way.PATRONI_HAPROXY)).isLessThan(vip.plusSeconds(10));
    assertThat(outages.get(Way.HAPROXY)).isLessThan(vip.plusSeconds(3));
    assertThat(outages.get(Way.PGBOUNCER)).isLessThan(vip.plusMillis(1500));
    assertThat(outages.get(Way.PGBOUNCER_BY_VIP)).isLessThan(vip.plusMillis(1500));
  }
}
