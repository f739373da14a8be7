package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.drill.DrillResult;
import dev.regent.simulation.drill.Drills;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Compares the default, protection mode with WAL on the witness, with availability mode without it.
 * The two clusters take turns, because the speed of a shared machine drifts.
 */
@Tag("default-speed")
@Isolated
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
class DefaultSpeedTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** One role change varies by about 0.2 s, which is more than the limit. */
  private static final int FAULTS = 15;

  /** One comparison varies by about 13%, so the median of this many varies by about 1%. */
  private static final int LOADS = 301;

  private Side installed;
  private Side availability;

  private record Side(LocalCluster cluster, Drills drills) {
    static Side of(ClusterPlan plan) throws IOException {
      Map<String, String> settings = new TreeMap<>(plan.settings());
      settings.put("autovacuum", "off");
      LocalCluster cluster = new LocalCluster(plan.withKeys().withSettings(settings), _ -> {});
      cluster.start(false);
      cluster.awaitReady();
      return new Side(cluster, new Drills(cluster, Drills.Audience.none()));
    }

    /** The witness goes on confirming for 12 s after the previous fault's rejoin. */
    private void awaitSteady() {
      Await.until(
          LIMIT, "only the standby confirms", () -> !synchronousStandbys().contains("\"w\""));
    }

    private String synchronousStandbys() {
      try {
        return run("psql", List.of("-Atc", "SHOW synchronous_standby_names"));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }

    double outage(String fault) {
      awaitSteady();
      Fault timed = new BetweenRenewals(Faults.named(List.of(fault)).getFirst(), cluster.plan());
      DrillResult result = drills.run(List.of(timed), 1).getFirst();
      assertThat(result.isPassed()).as(result.toString()).isTrue();
      return result.outageMs();
    }

    String pgbench(String options) throws IOException {
      return run("pgbench", List.of(options.split(" ")));
    }

    private String run(String program, List<String> options) throws IOException {
      Path log = cluster.scratch().resolve(program + ".log");
      Files.deleteIfExists(log);
      List<String> arguments = new ArrayList<>(options);
      arguments.add(cluster.plan().connection() + " password=" + cluster.client().password());
      cluster.programs().run(log, program, arguments);
      return Files.readString(log);
    }

    double throughput() throws IOException {
      String output = pgbench("--no-vacuum --protocol=prepared --client=4 --time=1");
      // pgbench prints no rate for a second without any transaction.
      return output.contains("actually processed: 0\n")
          ? 0
          : Double.parseDouble(output.replaceFirst("(?s).*tps = ([0-9.]+).*", "$1"));
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    installed = Side.of(DemoClusterTest.plan(directory.resolve("installed")));
    ClusterPlan plan = DemoClusterTest.availabilityPlan(directory.resolve("availability"));
    List<NodePlan> nodes = plan.nodes().stream().map(DefaultSpeedTest::moved).toList();
    availability = Side.of(DemoFilesTest.with(plan, nodes, List.of()));
  }

  /** Every secured node has the same HTTPS port, so the second cluster needs other addresses. */
  private static NodePlan moved(NodePlan node) {
    String address = node.address().replace("127.0.0.", "127.0.1.");
    return new NodePlan(
        node.id(), node.witness(), address, node.ports(), node.files(), node.network());
  }

  @AfterAll
  void stop() throws IOException {
    for (Side side : List.of(installed, availability)) {
      side.cluster().close();
      new ClusterFiles(side.cluster().plan()).clear();
    }
  }

  @Test
  void aCrashTakesAtMostATenthOfASecondLonger() {
    compare("postmaster-killed");
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aLostMachineTakesAtMostATenthOfASecondLonger() {
    compare("node-killed");
  }

  @Test
  void aSwitchoverTakesAtMostATenthOfASecondLonger() {
    compare("switchover");
  }

  private void compare(String fault) {
    List<Double> with = new ArrayList<>();
    List<Double> without = new ArrayList<>();
    for (int run = 0; run < FAULTS; run++) {
      with.add(installed.outage(fault));
      without.add(availability.outage(fault));
    }
    assertThat(median(fault + " in ms, default", with))
        .isLessThanOrEqualTo(median(fault + " in ms, availability", without) + 100);
  }

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void pgbenchKeepsItsThroughput() throws IOException {
    for (Side side : List.of(installed, availability)) {
      RedundancyWatch.awaitCalm(side.cluster(), LIMIT);
      side.pgbench("--initialize --scale=4");
      // This writes the full-page images, and lets the daemons' compilers finish.
      side.pgbench("--no-vacuum --protocol=prepared --client=4 --time=20");
    }
    List<Double> ratios = new ArrayList<>();
    for (int run = 0; run < LOADS; run++) {
      double first = installed.throughput();
      double middle = availability.throughput() + availability.throughput();
      ratios.add((first + installed.throughput()) / middle);
    }
    assertThat(median("ratio of throughputs", ratios)).isGreaterThanOrEqualTo(0.97);
  }

  private static double median(String name, List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    double median = sorted.get(sorted.size() / 2);
    System.out.printf(
        "MEASURED %s: %.3f of %s%n", name, median, values.stream().map("%.2f"::formatted).toList());
    return median;
  }
}
