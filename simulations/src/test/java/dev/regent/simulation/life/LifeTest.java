package dev.regent.simulation.life;

import static dev.regent.simulation.systemd.PackagedCluster.A;
import static dev.regent.simulation.systemd.PackagedCluster.B;
import static dev.regent.simulation.systemd.PackagedCluster.C;
import static dev.regent.simulation.systemd.PackagedCluster.W;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.suite.Slice;
import dev.regent.simulation.systemd.PackagedCluster;
import dev.regent.simulation.systemd.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes an installed cluster through the operations and faults that a seed chooses.
 *
 * <p>{@code -Dregent.life.seeds=2,7} selects the seeds of the long lives, and {@code
 * -Dregent.life.steps=add-node,backup+reboot} replaces their steps.
 */
@Timeout(value = 90, unit = TimeUnit.MINUTES)
class LifeTest extends PackagedCluster {
  static final String SEEDS = "1,2,3,4,5,6";
  static final int STEPS = 15;
  private static final long SHORT_SEED = 21;
  private static final int SHORT_STEPS = 5;

  private Path file;

  @Override
  protected void start(Path directory) {
    require("debootstrap", "debootstrap");
    for (int major : Machines.fetchedVersions()) {
      assumeTrue(
          Files.exists(Path.of(Machines.binaries(major))),
          "these tests need .ci/postgresql --even-if-installed " + major);
    }
    file = Packages.current();
  }

  static List<String> seeds() {
    return Slice.of(List.of(System.getProperty("regent.life.seeds", SEEDS).split(",", -1)));
  }

  @Tag("life")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLongLife(long seed, @TempDir Path disks) throws IOException {
    String given = System.getProperty("regent.life.steps", "");
    live(seed, given.isEmpty() ? Step.chosenBy(seed, STEPS) : Step.parse(given), disks);
  }

  @Test
  @Tag("life-short")
  void aShortLife(@TempDir Path disks) throws IOException {
    live(SHORT_SEED, Step.chosenBy(SHORT_SEED, SHORT_STEPS), disks);
  }

  private void live(long seed, List<Step> wanted, Path disks) throws IOException {
    LifePlan plan =
        LifePlan.of(LifePlan.untidinessOf(seed).overridden(), Machines.VERSIONS.size() - 1, wanted);
    Topology topology = Topology.of("life" + seed, List.of(A, B, C), List.of(W));
    SystemdHosts booted = SystemdHosts.bootWithPgBouncer(topology, disks, System.out::println);
    int begun = 0;
    try {
      Machines machines = new Machines(this, booted, file, UUID.randomUUID().toString());
      install(machines, booted, plan, seed % 2 == 1);
      try (Life life = new Life(machines, plan)) {
        for (Step step : plan.steps()) {
          System.out.printf("%s seed %d, step %d: %s%n", Instant.now(), seed, ++begun, step);
          life.take(step, seed);
          life.check();
        }
      }
    } catch (IOException | RuntimeException | AssertionError failed) {
      Stream.of(A, B, C, W)
          .filter(node -> booted.init(node).isPresent())
          .forEach(
              node -> System.out.printf("--- the logs of %s%n%s%n", node, booted.recentLogs(node)));
      throw new AssertionError(
          "Step %d failed; replay with -Dregent.life.seeds=%d -Dregent.life.steps=%s %s%n%s"
              .formatted(
                  begun,
                  seed,
                  Step.text(plan.steps().subList(0, begun)),
                  plan.untidiness().arguments(),
                  failed.getMessage()),
          failed);
    } finally {
      booted.close();
    }
  }

  private static void install(
      Machines machines, SystemdHosts booted, LifePlan plan, boolean withDefaultMode)
      throws IOException {
    machines.install();
    if (!withDefaultMode) {
      booted.await(A, "regent set-mode --mode availability");
      booted.await(A, "regent witness-wal disable");
    }
    machines.configure(plan);
    if (withDefaultMode) {
      booted.awaitOutput(A, "regent status --json", "\"receiving\": *true");
    }
  }
}
