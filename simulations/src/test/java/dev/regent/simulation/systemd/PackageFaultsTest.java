package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.ProcessUse;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures an installed cluster at rest, and then runs the lab's faults on it. */
class PackageFaultsTest extends PackagedCluster {
  /** Each machine has one disk, so a full disk also affects the journal and the logs. */
  private static final int DISK_MEGABYTES = 1200;

  private static final Duration REST = Duration.ofSeconds(BENCHMARK ? 60 : 2);
  private static final int STATUS_RUNS = 11;

  private LaunchedCluster cluster;
  private FaultRunner faults;

  @Override
  protected void start(Path directory) throws IOException {
    require("debootstrap", "debootstrap");
    for (NodeId node : List.of(A, B, W)) {
      Disks.mount(directory.resolve(node.name()), DISK_MEGABYTES);
    }
    boot("sdfaults", List.of(A, B), directory);
    install();
    MonotonicTime installed = ProbeClock.now();
    setUp();
    admitClients();
    System.out.printf(
        "From regent setup to the first row: %d s%n",
        ProbeClock.now().since(installed).toSeconds());
    cluster = LaunchedCluster.secured(hosts);
  }

  /** The first pause lets the compiler finish, and the second one is measured. */
  @Test
  @Tag("package-cost")
  @Order(1)
  void measuresTheDaemonsAndGuardsAtRest() throws IOException {
    Map<String, Long> processes = new LinkedHashMap<>();
    for (NodeId node : cluster.nodes()) {
      cluster.control(node).daemon().ifPresent(pid -> processes.put("daemon of " + node, pid));
      cluster.control(node).guard().ifPresent(pid -> processes.put("guard of " + node, pid));
    }
    assertThat(processes).hasSize(5);
    Await.pass(REST);
    Map<Long, ProcessUse> before = new LinkedHashMap<>();
    for (long pid : processes.values()) {
      before.put(pid, ProcessUse.of(pid));
    }
    Await.pass(REST);
    for (var process : processes.entrySet()) {
      ProcessUse use = ProcessUse.of(process.getValue());
      System.out.printf(
          "The %s: %d MB, %.1f%% of a core%n",
          process.getKey(),
          use.residentMegabytes(),
          use.cpuPercent(before.get(process.getValue()), REST));
    }
  }

  @Test
  @Tag("package-cost")
  @Order(2)
  void measuresRegentStatus() {
    String loop =
        "set -e; TIMEFORMAT=%R; for _ in $(seq "
            + STATUS_RUNS
            + "); do time regent status >/dev/null; done";
    List<Double> seconds = hosts.run(A, loop).lines().map(Double::valueOf).sorted().toList();
    assertThat(seconds).hasSize(STATUS_RUNS);
    System.out.printf(
        "regent status: %.2f s (%.2f to %.2f)%n",
        seconds.get(STATUS_RUNS / 2), seconds.getFirst(), seconds.getLast());
  }

  @Test
  @Tag("package-faults")
  @Order(3)
  void clientsStartToWrite() {
    faults = closeLater(new FaultRunner(cluster));
  }

  @ParameterizedTest
  @MethodSource("dev.regent.simulation.suite.FaultRunner#labFaults")
  @Tag("package-faults")
  @Order(4)
  void survives(String fault) {
    faults.run(fault);
  }

  @Test
  @Tag("package-faults")
  @Order(5)
  void noRowThroughTheVipIsLost() {
    faults.assertNoRowIsLost();
  }
}
