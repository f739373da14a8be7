package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.DrillResult;
import dev.regent.simulation.drill.Drills;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.FreePorts;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Probes;
import dev.regent.simulation.harness.probes.Rows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Upgrades a running cluster node by node, and then replaces a node, while clients write. */
@Tag("process")
@Tag("upgrade")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class UpgradeTest {
  /**
   * The oldest commit whose journals, guard states and data directories every later build must
   * open.
   */
  private static final OlderBuild FIRST = new OlderBuild("a7c5b14");

  /** Release 0.5.0. */
  private static final OlderBuild PREVIOUS = new OlderBuild("c233ce95");

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeId WITNESS = new NodeId("w");
  private static final NodeId NEW = new NodeId("c");

  /** Writers' numbers start above those that the drills use. */
  private int writers = 1000;

  private final AcknowledgedRows promised = new AcknowledgedRows();

  @Test
  void theFilesOfTheFirstReleaseOpen(@TempDir Path directory) throws Exception {
    assumeTrue(FIRST.isHere(), "the repository's history has " + FIRST.commit());
    DaemonCommand older =
        new DaemonCommand(FIRST.buildIn(directory.resolve("older")), Optional.empty());
    ClusterPlan plan = DemoClusterTest.availabilityPlan(directory);
    try {
      try (LocalCluster cluster = new LocalCluster(plan, text -> {})) {
        cluster.start(false, older);
        cluster.awaitReady();
        restart(cluster, other(cluster, primary(cluster)), older);
        drill(new Drills(cluster, Drills.Audience.none()), "switchover");
      }
      try (LocalCluster cluster = new LocalCluster(plan, text -> {})) {
        cluster.start(true, DaemonCommand.own(Optional.empty()));
        // awaitReady would recreate the clients' table.
        Await.until(LIMIT, "redundant", () -> isRedundant(cluster));
        NodeId next = other(cluster, primary(cluster));
        Await.until(LIMIT, "a switchover", () -> cluster.switchover(next).isAccepted());
        Await.until(
            LIMIT, next + " serves", () -> primary(cluster).equals(next) && isRedundant(cluster));

        assertThat(promised.count()).isPositive();
        assertThat(promised.missingIn(Rows.of(server(cluster, next), cluster.client()))).isZero();
      }
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  @Test
  void nodesOfTwoReleasesWorkInOneCluster(@TempDir Path directory) throws Exception {
    assumeTrue(PREVIOUS.isHere(), "the repository's history has " + PREVIOUS.commit());
    DaemonCommand older =
        new DaemonCommand(PREVIOUS.buildIn(directory.resolve("older")), Optional.empty());
    DaemonCommand present = DaemonCommand.own(Optional.empty());
    ClusterPlan plan = DemoClusterTest.availabilityPlan(directory);
    try (LocalCluster cluster = new LocalCluster(plan, text -> {})) {
      cluster.start(false, older);
      cluster.awaitReady();
      Drills drills = new Drills(cluster, Drills.Audience.none());
      NodeId last = primary(cluster);
      for (NodePlan node : plan.nodes()) {
        if (!node.id().equals(last)) {
          restart(cluster, node.id(), present);
        }
      }
      drill(drills, "switchover");

      NodeId undecided = other(cluster, last);

      restart(cluster, undecided, older);
      restart(cluster, undecided, present);
      drill(drills, "node-killed");
      restart(cluster, last, present);
      drill(drills, "switchover");
      try (LocalCluster grown = new LocalCluster(withNewNode(plan), text -> {})) {
        replace(cluster, grown, present);
        assertThat(promised.count()).isPositive();
        assertThat(promised.missingIn(Rows.of(server(grown, NEW), cluster.client()))).isZero();
      }
    } finally {
      new ClusterFiles(withNewNode(plan)).clear();
    }
  }

  @Test
  void eachRoleWorksWithThePreviousRelease(@TempDir Path directory) throws Exception {
    assumeTrue(PREVIOUS.isHere(), "the repository's history has " + PREVIOUS.commit());
    DaemonCommand older =
        new DaemonCommand(PREVIOUS.buildIn(directory.resolve("older")), Optional.empty());
    DaemonCommand present = DaemonCommand.own(Optional.empty());
    ClusterPlan plan = DemoClusterTest.availabilityPlan(directory);
    try (LocalCluster cluster = new LocalCluster(plan, text -> {})) {
      cluster.start(false, older);
      cluster.awaitReady();
      Drills drills = new Drills(cluster, Drills.Audience.none());
      NodeId upgraded = other(cluster, primary(cluster));
      restart(cluster, upgraded, present);
      drill(drills, "node-killed");
      assertThat(primary(cluster)).isEqualTo(upgraded);

      restart(cluster, WITNESS, present);
      drill(drills, "postmaster-killed");
      assertThat(primary(cluster)).isNotEqualTo(upgraded);
      drill(drills, "switchover");

      restart(cluster, upgraded, older);
      drill(drills, "node-killed");
      assertThat(promised.missingIn(Rows.of(server(cluster, primary(cluster)), cluster.client())))
          .isZero();
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  static ClusterPlan withNewNode(ClusterPlan plan) {
    ClusterDirectory place = new ClusterDirectory(plan.root(), List.of("a", "b", "w", NEW.name()));
    NodePlan.Ports ports = plan.nodes().getFirst().ports();
    NodePlan node =
        new NodePlan(
            NEW,
            false,
            "127.0.0.14",
            new NodePlan.Ports(
                ports.http(),
                ports.cluster(),
                new FreePorts().find(5440, List.of("127.0.0.14", "127.0.0.1"))),
            place.files(NEW.name()),
            Optional.empty());
    return new ClusterPlan(
        place,
        plan.programs(),
        plan.terms(),
        plan.vip(),
        Stream.concat(plan.nodes().stream(), Stream.of(node)).toList(),
        plan.settings(),
        plan.clients(),
        plan.pgbouncers(),
        plan.secured(),
        List.of());
  }

  /** M1, M8, M9: a new machine replaces the primary's machine while clients write. */
  private void replace(LocalCluster cluster, LocalCluster grown, DaemonCommand command)
      throws IOException {
    NodeId old = primary(cluster);
    grown.startBeside(NEW, command);
    try (Probes probes = Probes.start(places(grown), writers++)) {
      order(cluster, "add-node", Map.of("node", NEW.name(), "vote", true), "voters-settled");
      Await.until(LIMIT, "redundant", () -> isRedundant(grown));
      assertThat(grown.switchover(NEW).isAccepted()).isTrue();
      Await.until(LIMIT, NEW + " serves", () -> primary(grown).equals(NEW) && isRedundant(grown));
      order(grown, "remove-node", Map.of("node", old.name()), "node-removed");
      probes.stop();
      promised.add(probes.acknowledged());
      assertThat(DualWrites.proven(probes.acknowledged())).isZero();
    }
  }

  /** Retries the command, because a new daemon introduces itself a moment after it has started. */
  private static void order(
      LocalCluster cluster, String command, Map<String, Object> fields, String end) {
    Await.until(LIMIT, command, () -> cluster.ask(WITNESS, command, fields).isAccepted());
    Await.until(
        LIMIT, end, () -> cluster.history(WITNESS).stream().anyMatch(line -> line.contains(end)));
  }

  private static boolean isRedundant(LocalCluster cluster) {
    return cluster.status().filter(ClusterStatus::redundant).isPresent();
  }

  /** Restarts a node while clients write. */
  private void restart(LocalCluster cluster, NodeId node, DaemonCommand command) {
    try (Probes probes = Probes.start(places(cluster), writers++)) {
      cluster.restart(node, command);
      Await.until(LIMIT, node + " answers", () -> cluster.control(node).isAnswering());
      RedundancyWatch.awaitCalm(cluster, LIMIT);
      probes.stop();
      promised.add(probes.acknowledged());
      assertThat(DualWrites.proven(probes.acknowledged())).isZero();
    }
  }

  private static void drill(Drills drills, String fault) {
    assertThat(drills.run(Faults.named(List.of(fault)), 1))
        .isNotEmpty()
        .allMatch(DrillResult::isPassed);
  }

  private static Probes.Places places(LocalCluster cluster) {
    return new Probes.Places(
        cluster.servers(),
        cluster.client(),
        Thread::new,
        cluster::threadsOn,
        Duration.ofMillis(100));
  }

  private static NodeId primary(LocalCluster cluster) {
    return Await.some(LIMIT, "a primary", () -> cluster.status().flatMap(ClusterStatus::primary));
  }

  private static NodeId other(LocalCluster cluster, NodeId node) {
    return cluster.servers().stream()
        .map(Server::node)
        .filter(one -> !one.equals(node))
        .findFirst()
        .orElseThrow();
  }

  private static Server server(LocalCluster cluster, NodeId node) {
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findFirst()
        .orElseThrow();
  }
}
