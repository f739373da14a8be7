package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.FreePorts;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Z5 and Z6 on real daemons, with a and b in the east, c and d in the west, and a witness. */
@Tag("process")
@Tag("cascading")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class DrainTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final NodeId WITNESS = new NodeId("w");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final List<NodeId> EAST = List.of(new NodeId("a"), new NodeId("b"));

  /** The machines stay stopped for longer than it takes to give up on a standby. */
  private static final Duration STOPPED = Duration.ofSeconds(8);

  @Test
  void noCommitWaitsForTheMachinesOfADrainedZone(@TempDir Path directory) throws Exception {
    ClusterPlan plan = withWest(DemoClusterTest.plan(directory));
    try (LocalCluster cluster = new LocalCluster(plan, _ -> {})) {
      cluster.start(false, DaemonCommand.own(Optional.empty()));
      cluster.awaitReady();
      Map.of("a", "east", "b", "east", "c", "west", "d", "west", "w", "north")
          .forEach((node, zone) -> ask(cluster, "set-node", Map.of("node", node, "zone", zone)));
      copyWithinTheWest(cluster);

      assertThat(regent(cluster, "drain --zone east --dry-run")).contains("with a switchover");
      assertThat(regent(cluster, "drain --zone east")).contains("a, b are drained");
      assertThat(regent(cluster, "status")).contains("a is drained", "b is drained");
      commitWithoutTheEast(cluster);

      EAST.forEach(node -> cluster.control(node).release());
      regent(cluster, "undrain --zone east");
      awaitRedundant(cluster);
      regent(cluster, "switchover --zone east");
      assertThat(primary(cluster)).isIn(EAST);
      assertThat(regent(cluster, "history --limit 60")).contains("all work moves away from a, b");
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  private static void copyWithinTheWest(LocalCluster cluster) throws IOException {
    awaitRedundant(cluster);
    assertThat(primary(cluster)).isIn(EAST);
    regent(cluster, "reinit --node d --timeout 3min");
    assertThat(Files.readString(data(cluster, D).resolve("backup_label.old")))
        .contains("BACKUP FROM: standby");
    awaitRedundant(cluster);
  }

  /** The rule shows on any machine that no commit can wait. The time needs an idle machine. */
  private static void commitWithoutTheEast(LocalCluster cluster) throws SQLException {
    NodeId primary = primary(cluster);
    var endpoint =
        cluster.servers().stream()
            .filter(one -> one.node().equals(primary))
            .findAny()
            .orElseThrow()
            .endpoint();
    try (Sql sql = Sql.open(endpoint, cluster.superuser(), Sql.Patience.LONG)) {
      String rule = sql.value("SHOW synchronous_standby_names");
      assertThat(rule.replace("\"", "")).isEqualTo("ANY 1 (%s)", primary.equals(C) ? D : C);
      sql.run("CREATE TABLE beats (at timestamptz DEFAULT clock_timestamp())");
      sql.run("INSERT INTO beats DEFAULT VALUES");
      EAST.forEach(node -> Signals.killNode(cluster, node));
      long longest = 0;
      for (long start = System.nanoTime(), last = start; last - start < STOPPED.toNanos(); ) {
        sql.run("INSERT INTO beats DEFAULT VALUES");
        long now = System.nanoTime();
        longest = Math.max(longest, now - last);
        last = now;
      }
      System.out.printf(
          "The longest of %s commits took %d ms%n",
          sql.value("SELECT count(*) FROM beats"), longest / 1_000_000);
      assertThat(sql.value("SHOW synchronous_standby_names")).isEqualTo(rule);
      if (Boolean.getBoolean("regent.benchmark")) {
        assertThat(Duration.ofNanos(longest)).isLessThan(Duration.ofMillis(300));
      }
    }
  }

  private static String regent(LocalCluster cluster, String line) {
    NodePlan witness = node(cluster, WITNESS);
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                DaemonCommand.own(Optional.empty()).classPath(),
                "dev.regent.agent.cli.Main"));
    command.addAll(List.of(line.split(" ")));
    command.addAll(
        List.of("--url", "http://%s:%d".formatted(witness.address(), witness.ports().http())));
    Shell.Result result = Shell.attempt("regent " + line, command, "", LIMIT);
    System.out.printf("# regent %s%n%s", line, result.output());
    assertThat(result.code() == 0 || line.equals("status")).as(result.output()).isTrue();
    return result.output();
  }

  private static void ask(LocalCluster cluster, String command, Map<String, Object> fields) {
    var answer = cluster.ask(WITNESS, command, fields);
    assertThat(answer.isAccepted()).as(answer.text()).isTrue();
  }

  private static void awaitRedundant(LocalCluster cluster) {
    Await.until(
        LIMIT, "redundant", () -> cluster.status().filter(ClusterStatus::redundant).isPresent());
  }

  private static NodeId primary(LocalCluster cluster) {
    return Await.some(LIMIT, "a primary", () -> cluster.status().flatMap(ClusterStatus::primary));
  }

  private static Path data(LocalCluster cluster, NodeId id) {
    return node(cluster, id).files().data();
  }

  private static NodePlan node(LocalCluster cluster, NodeId id) {
    return cluster.plan().nodes().stream()
        .filter(one -> one.id().equals(id))
        .findAny()
        .orElseThrow();
  }

  private static ClusterPlan withWest(ClusterPlan plan) {
    var place = new ClusterDirectory(plan.root(), List.of("a", "b", "w", "c", "d"));
    NodePlan.Ports ports = plan.nodes().getFirst().ports();
    List<NodePlan> nodes = new ArrayList<>(plan.nodes());
    for (NodeId id : List.of(C, D)) {
      String host = "127.0.0.1" + (nodes.size() + 1);
      int port = new FreePorts().find(5440 + nodes.size(), List.of(host, "127.0.0.1"));
      var own = new NodePlan.Ports(ports.http(), ports.cluster(), port);
      nodes.add(new NodePlan(id, false, host, own, place.files(id.name()), Optional.empty()));
    }
    return new ClusterPlan(
        place,
        plan.programs(),
        plan.terms(),
        plan.vip(),
        nodes,
        plan.settings(),
        plan.clients(),
        plan.pgbouncers(),
        plan.secured(),
        List.of());
  }
}
