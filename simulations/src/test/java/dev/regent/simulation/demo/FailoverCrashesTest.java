package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.drill.DrillResult;
import dev.regent.simulation.drill.Drills;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Logs;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.untidy.OwnArchive;
import dev.regent.simulation.untidy.Untidiness;
import dev.regent.simulation.untidy.UntidyWorkload;
import dev.regent.simulation.untidy.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Kills a different node at each step of a failover. {@code ./regent demo --drill --only
 * killed-at-step} runs every combination.
 */
@Tag("process")
@Tag("crashes")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class FailoverCrashesTest {
  private final long seed = Long.getLong("regent.seed", Instant.now().getEpochSecond());
  private final Untidiness untidiness = Untidiness.chosenBy(seed);

  @Test
  void survivesTheLossOfANodeAtEachStepOfAFailover(@TempDir Path directory) throws IOException {
    String arguments = "-Dregent.seed=%d %s".formatted(seed, untidiness.arguments());
    System.out.println(arguments);
    ClusterPlan plan = DemoClusterTest.plan(directory);
    // The root may lie directly in /var/tmp, where a fixed name would be shared between runs.
    OwnArchive archive = OwnArchive.create(Path.of(plan.root() + "-archive"));
    Map<String, String> settings = new TreeMap<>(plan.settings());
    settings.putAll(UntidyWorkload.SETTINGS);
    settings.putAll(untidiness.hasOwnArchive() ? archive.quotedSettings() : Map.of());

    LocalCluster cluster = new LocalCluster(plan.withSettings(settings), System.out::println);
    try (cluster) {
      cluster.start(false);
      cluster.awaitReady();
      runDrills(cluster);
      if (untidiness.hasOwnArchive()) {
        Scene scene = Scene.of(cluster);
        try (Sql sql = scene.superuser(scene.primary())) {
          archive.awaitHistoryOf(sql.value(OwnArchive.SWITCH_SEGMENT));
        }
      }
    } catch (SQLException | DrillFailed | AssertionError failed) {
      Path kept = Path.of("target", "crashes", Long.toString(seed)).toAbsolutePath();
      for (var node : plan.nodes()) {
        Logs.keep(node.files().log(), kept.resolve(node.id().name()));
      }
      throw new AssertionError(
          "%s%nThe logs are in %s. Repeat it with: ./regent test --suite crashes %s"
              .formatted(failed.getMessage(), kept, arguments),
          failed);
    }
  }

  private void runDrills(LocalCluster cluster) throws SQLException {
    List<Fault> all = Faults.steps();
    List<Fault> faults =
        IntStream.range(0, all.size() / 3).mapToObj(step -> all.get(3 * step + step % 3)).toList();
    try (UntidyWorkload workload = UntidyWorkload.on(cluster, Thread::new)) {
      Load load = untidiness.hasWorkload() ? new Untidy(workload, cluster.servers()) : Load.none();
      List<DrillResult> results =
          new Drills(cluster, load, Drills.Audience.of(System.out::println)).run(faults, 1);
      assertThat(results)
          .as("the drills; %s", cluster.history(cluster.nodes().getFirst()))
          .allMatch(DrillResult::isPassed)
          .hasSameSizeAs(faults)
          .isNotEmpty();
    }
  }

  private record Untidy(UntidyWorkload workload, List<Server> servers) implements Load {
    @Override
    public String name() {
      return "untidy";
    }

    @Override
    public Running begin(Place place) {
      workload.open(servers, Work.selected());
      return new Running() {
        // The cluster must become redundant while the work is still open.
        @Override
        public void stop() {}

        @Override
        public void close() {
          workload.finish(servers);
        }
      };
    }
  }
}
