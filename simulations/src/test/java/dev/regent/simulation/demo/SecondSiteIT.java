package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.AcknowledgedRows;
import dev.regent.simulation.drill.Await;
import dev.regent.simulation.drill.CellStatus;
import dev.regent.simulation.drill.DualWrites;
import dev.regent.simulation.drill.Outage;
import dev.regent.simulation.drill.Probes;
import dev.regent.simulation.drill.RedundancyWatch;
import dev.regent.simulation.drill.Rows;
import dev.regent.simulation.drill.Server;
import dev.regent.simulation.drill.Signals;
import dev.regent.simulation.drill.Sql;
import dev.regent.simulation.drill.Ticks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Two real cells as two sites, while clients try to write to every server of both. */
@Tag("process")
@ResourceLock("real nodes")
class SecondSiteIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final DaemonCommand DAEMON = DaemonCommand.own(Optional.empty());
  private static final NodeId A = new NodeId("a");
  private static final NodeId C = new NodeId("c");

  private final AcknowledgedRows promised = new AcknowledgedRows();
  private DemoCell first;
  private DemoCell second;
  private int writers;

  @BeforeEach
  void plan(@TempDir Path directory) throws IOException {
    first = new DemoCell(DemoCellTest.plan(directory), _ -> {});
    second = new DemoCell(elsewhere(first.plan(), directory.resolve("second")), _ -> {});
  }

  @AfterEach
  void stop() throws IOException {
    for (DemoCell site : List.of(first, second)) {
      site.close();
      new DemoFiles(site.plan()).clear();
    }
  }

  @Test
  void movesThereAndBackAndByForce() throws Exception {
    first.start(false, DAEMON);
    first.awaitReady();
    configure(first, second, 1);
    for (NodeId node : first.nodes()) {
      first.restart(node, DAEMON);
      RedundancyWatch.awaitCalm(first, LIMIT);
    }
    configure(second, first, 2);
    second.startNodes(_ -> DAEMON);
    awaitFollowing(second);
    assertThat(second.ask(C, "failover", Map.of()).text())
        .contains("is lost with --accept-data-loss");

    printLagUnderLoad();
    move(first, second, C);
    Signals.killPostmaster(primary(second));
    Await.until(LIMIT, "a failover", () -> !primary(second).node().equals(C));
    move(second, first, A);
    forceAndComeBack();
  }

  /** The second site is away while the first writes once more, and dies. */
  private void forceAndComeBack() throws Exception {
    second.nodes().forEach(node -> Signals.killNode(second, node));
    sql(first, "CREATE TABLE only_here ()");
    first.nodes().forEach(node -> Signals.killNode(first, node));
    second.nodes().forEach(node -> second.control(node).release());
    Await.until(
        LIMIT,
        "forced",
        () -> second.ask(C, "failover", Map.of("acceptDataLoss", true)).isAccepted());
    primary(second);
    try (Probes probes = probes()) {
      first.nodes().forEach(node -> first.control(node).release());
      awaitFollowing(first);
      probes.stop();
      assertThat(probes.acknowledged())
          .isNotEmpty()
          .allMatch(one -> second.nodes().contains(one.where().node()));
      promised.add(probes.acknowledged());
    }
    try (Stream<Path> files = Files.walk(first.plan().node(A).files().directory(), 3)) {
      assertThat(files.filter(file -> file.endsWith("global")))
          .as("the old copy is kept")
          .hasSize(2);
    }
    move(second, first, A);
    sql(first, "CREATE TABLE only_here ()");
  }

  private void move(DemoCell from, DemoCell to, NodeId target) throws SQLException {
    try (Probes probes = probes()) {
      MonotonicTime begun = Ticks.now();
      Await.until(LIMIT, "a row", () -> probes.hasWritten(begun, Optional.empty()));
      MonotonicTime asked = Ticks.now();
      Await.until(LIMIT, "accepted", () -> from.switchover(target).isAccepted());
      Await.until(LIMIT, target + " serves", () -> probes.hasWritten(asked, Optional.of(target)));
      probes.stop();
      System.out.println(
          "moved to %s in %s"
              .formatted(target, Outage.longest(probes.acknowledged(), asked, Ticks.now())));
      assertThat(DualWrites.proven(probes.acknowledged())).isZero();
      promised.add(probes.acknowledged());
    }
    awaitFollowing(from);
    Await.until(LIMIT, "redundant", () -> to.status().filter(CellStatus::redundant).isPresent());
    assertThat(promised.missingIn(Rows.of(primary(to), first.client()))).isZero();
  }

  private void printLagUnderLoad() throws Exception {
    Server server = primary(first);
    pgbench(server, "--initialize").waitFor();
    Process load = pgbench(server, "--time=10");
    double most = 0;
    try (Sql sql = Sql.at(server, first.superuser(), Sql.Patience.LONG)) {
      while (!load.waitFor(Duration.ofMillis(100))) {
        most =
            Math.max(
                most,
                Double.parseDouble(
                    sql.value(
                        "SELECT coalesce(extract(epoch FROM max(replay_lag)), 0)"
                            + " FROM pg_stat_replication WHERE application_name IN ('c', 'd')")));
      }
    }
    assertThat(load.exitValue()).isZero();
    System.out.println("the second site lagged at most %s s".formatted(most));
  }

  private Process pgbench(Server server, String option) throws IOException {
    String to =
        "host=%s port=%d dbname=%s user=%s passfile=%s"
            .formatted(
                server.endpoint().host(),
                server.endpoint().port(),
                DemoPlan.DATABASE,
                DemoPlan.CLIENT,
                first.plan().pgpass());
    return new ProcessBuilder("pgbench", option, to)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private Probes probes() {
    List<Server> all = Stream.concat(first.servers().stream(), second.servers().stream()).toList();
    return Probes.start(
        new Probes.Places(
            all, first.client(), Thread::new, _ -> Thread::new, Duration.ofMillis(100)),
        writers++);
  }

  private void sql(DemoCell site, String statement) throws SQLException {
    try (Sql sql = Sql.at(primary(site), first.superuser(), Sql.Patience.LONG)) {
      sql.run(statement);
    }
  }

  private static Server primary(DemoCell site) {
    NodeId node = Await.some(LIMIT, "a primary", () -> site.status().flatMap(CellStatus::primary));
    return site.servers().stream().filter(one -> one.node().equals(node)).findFirst().orElseThrow();
  }

  private static void awaitFollowing(DemoCell site) {
    Await.until(
        LIMIT,
        site.nodes() + " follow",
        () ->
            site.status()
                .filter(status -> status.phase().equals("standby") && status.redundant())
                .isPresent());
  }

  private void configure(DemoCell site, DemoCell other, int number) throws IOException {
    new DemoFiles(site.plan()).write();
    try (Stream<Path> secrets = Files.list(first.plan().secrets())) {
      for (Path secret : secrets.toList()) {
        Files.writeString(
            site.plan().secrets().resolve(secret.getFileName()), Files.readString(secret));
      }
    }
    List<String> nodes =
        other.servers().stream()
            .map(one ->
                "{ node = %s, host = %s, port = %d }"
                    .formatted(one.node(), one.endpoint().host(), one.endpoint().port()))
            .toList();
    Path file = site.plan().root().resolve("cell.conf");
    Files.writeString(
        file,
        Files.readString(file)
            .replace(
                "voters =",
                "site { number = %d, other-nodes = %s }\nvoters =".formatted(number, nodes)));
  }

  private static DemoPlan elsewhere(DemoPlan plan, Path directory) {
    Place place = Place.of(directory, List.of("c", "d", "v"), plan.programs(), _ -> {});
    DemoNode.Ports usual = plan.nodes().getFirst().ports();
    FreePorts free = new FreePorts();
    List<DemoNode> nodes = new ArrayList<>();
    for (String name : place.nodes()) {
      String address = "127.0.0." + (21 + nodes.size());
      var ports =
          new DemoNode.Ports(
              usual.http(), usual.cluster(), free.find(5450, List.of(address, "127.0.0.1")));
      nodes.add(
          new DemoNode(
              new NodeId(name),
              name.equals("v"),
              address,
              ports,
              place.files(name),
              Optional.empty()));
    }
    return new DemoPlan(
        place,
        plan.programs(),
        plan.terms(),
        Optional.empty(),
        nodes,
        plan.settings(),
        Optional.empty(),
        List.of(),
        false,
        List.of());
  }
}
