package dev.regent.simulation.slowmotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.demo.CommandRun;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Logs;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.suite.Slice;
import dev.regent.simulation.untidy.Untidiness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Injects each basic fault into each long step of a real cluster while clients write. The trials
 * share a cluster until one fails or needs the other kind of archive. See
 * docs/internals/testing.md.
 */
@Tag("process")
@Tag("slow-motion")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@Timeout(value = 1, unit = TimeUnit.HOURS)
class SlowMotionTest {
  private static final int LOG_LINES = 40;

  /** The clients cause ten such lines a second on a server that accepts no writes. */
  private static final Pattern REFUSED_CLIENT =
      Pattern.compile("user \"app\"|INSERT|the database system is|DETAIL: +Consistent");

  private final long seed = Long.getLong("regent.seed", Instant.now().getEpochSecond());
  private final Queue<Trial> waiting =
      new ArrayDeque<>(
          Slice.of(Trial.selected(seed, System.getProperties())).stream()
              .sorted(Comparator.comparing(SlowMotionTest::hasOwnArchive))
              .toList());
  private final List<String> failures = new ArrayList<>();

  @Test
  void noRowIsLostAndTheClusterBecomesRedundantAgain(@TempDir Path directory) throws IOException {
    assumeTrue(
        PostgresBinaries.isRoot()
            && Stream.of("ip", "nft", "cc", "pgbackrest").allMatch(Shell::has),
        "this test needs root, iproute2, nftables, a C compiler and pgBackRest");
    System.out.printf("%d trials with -Dregent.seed=%d%n", waiting.size(), seed);

    LabSetup lab = new LabSetup("slow", directory.resolve("lab"), System.out::println);
    while (!waiting.isEmpty()) {
      LabHosts.with(lab, this::runUntilFailure);
    }

    assertThat(failures).isEmpty();
  }

  private boolean runUntilFailure(LabHosts hosts) {
    try {
      boolean hasOwnArchive = hasOwnArchive(waiting.element());
      SlowCluster cluster = new SlowCluster(hosts, hasOwnArchive);
      cluster.start();
      try (Clients clients = new Clients(cluster)) {
        boolean isSound = true;
        while (isSound && !waiting.isEmpty() && hasOwnArchive(waiting.element()) == hasOwnArchive) {
          isSound = passes(waiting.remove(), cluster, clients);
        }
        return isSound;
      }
    } catch (IOException | SQLException failed) {
      throw new DrillFailed("the cluster cannot be set up or examined: " + failed, failed);
    }
  }

  private static boolean hasOwnArchive(Trial trial) {
    return trial.has(Trial.Option.OWN_ARCHIVE);
  }

  private boolean passes(Trial trial, SlowCluster cluster, Clients clients) throws IOException {
    Diary diary = new Diary();
    try {
      new TrialRun(trial, cluster, clients, diary).run();
      System.out.printf("passed: %s %s%n", trial, diary);
      return true;
    } catch (DrillFailed | AssertionError failed) {
      String failure =
          "%s %s%n  %s%n  Repeat it with: ./regent test -Dtest=SlowMotionTest %s%s%n"
              .formatted(
                  trial,
                  diary,
                  failed.getMessage(),
                  trial.arguments(),
                  Untidiness.givenArguments());
      failures.add(failure);
      System.out.print("FAILED: " + failure);
      printEvidence(cluster, Path.of("target", "slow-motion", seed + "-" + trial));
      return false;
    }
  }

  private static void printEvidence(SlowCluster cluster, Path kept) throws IOException {
    for (CommandRun run :
        List.of(cluster.regent("status"), cluster.regent("history", "--limit=40"))) {
      System.out.println(run.out() + run.err());
    }
    for (NodeId node : cluster.nodes().nodes()) {
      Logs.keep(cluster.nodes().plan().node(node).files().log(), kept.resolve(node.name()));
    }
    try (Stream<Path> files = Files.walk(kept)) {
      for (Path log : files.filter(Files::isRegularFile).sorted().toList()) {
        List<String> lines = new ArrayList<>(Files.readAllLines(log, StandardCharsets.ISO_8859_1));
        lines.removeIf(REFUSED_CLIENT.asPredicate());
        System.out.printf("--- the end of %s%n", log.toAbsolutePath());
        lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(System.out::println);
      }
    }
  }
}
