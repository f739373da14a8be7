package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.bench.report.Spread;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.ProcessUse;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures an installed cluster, and then runs the lab's faults on it. */
class PackageFaultsTest extends PackagedCluster {
  /** Each machine has one disk, so a full disk also affects the journal and the logs. */
  private static final int DISK_MEGABYTES = 1200;

  private static final Duration REST = Duration.ofSeconds(BENCHMARK ? 60 : 2);
  private static final int STATUS_RUNS = 11;
  private static final int RUNS = BENCHMARK ? 5 : 1;
  private static final Duration BETWEEN_RUNS = Duration.ofSeconds(BENCHMARK ? 4 : 0);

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
  @Tag("package-cost")
  @Tag("package-faults")
  @Order(3)
  void clientsStartToWrite() {
    faults = closeLater(new FaultRunner(cluster));
  }

  @Test
  @Tag("package-cost")
  @Order(4)
  void measuresSwitchoversThroughTheVip() {
    List<Long> outages = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      NodeId target = awaitPrimary().equals(A) ? B : A;
      MonotonicTime begin = ProbeClock.now();
      assertThat(cluster.onClient(() -> cluster.switchover(target)).isAccepted()).isTrue();
      Await.until(Launcher.WAIT_LIMIT, "the switchover", () -> awaitPrimary().equals(target));
      faults.awaitWrites();
      outages.add(faults.outageSince(begin).toMillis());
    }
    print("A switchover through the VIP", outages);
  }

  /** The start lasts from the creation of the process until it tells systemd that it is ready. */
  @Test
  @Tag("package-cost")
  @Order(5)
  void measuresRestartsOfThePrimarysDaemon() {
    NodeId primary = awaitPrimary();
    String postmasterStart = faults.query("SELECT pg_postmaster_start_time()");
    List<Long> starts = new ArrayList<>();
    List<Long> gaps = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      MonotonicTime begin = ProbeClock.now();
      hosts.run(primary, "systemctl restart regent");
      starts.add(
          unitTime(primary, "ActiveEnter").minus(unitTime(primary, "ExecMainStart")).toMillis());
      assertThat(awaitPrimary()).isEqualTo(primary);
      gaps.add(faults.outageSince(begin).toMillis());
    }
    assertThat(faults.query("SELECT pg_postmaster_start_time()")).isEqualTo(postmasterStart);
    print("The daemon's start", starts);
    print("The longest write gap during its restart", gaps);
  }

  /**
   * Lets the previous step finish undisturbed, and returns the primary of the redundant cluster.
   */
  private NodeId awaitPrimary() {
    Await.pass(BETWEEN_RUNS);
    hosts.awaitOutput(W, "regent status", "is the primary, redundant");
    return faults.isWritable(A) ? A : B;
  }

  private Duration unitTime(NodeId node, String event) {
    String micros =
        hosts.run(node, "systemctl show regent --value -p " + event + "TimestampMonotonic");
    return Duration.of(Long.parseLong(micros.strip()), ChronoUnit.MICROS);
  }

  private static void print(String title, List<Long> millis) {
    System.out.printf("%s: %s s%n", title, Spread.of(millis).orElseThrow().text());
  }

  @ParameterizedTest
  @MethodSource("dev.regent.simulation.suite.FaultRunner#labFaults")
  @Tag("package-faults")
  @Order(6)
  void survives(String fault) {
    faults.run(fault);
  }

  @Test
  @Tag("package-cost")
  @Tag("package-faults")
  @Order(7)
  void noRowThroughTheVipIsLost() {
    faults.assertNoRowIsLost();
  }
}
