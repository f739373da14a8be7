package dev.regent.simulation.drill;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Writer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Measures the time in a switchover from a majority's decision to make a node primary until a
 * client's first acknowledged write there. It includes PostgreSQL's own promotion.
 *
 * <p>The time of the decision comes from the leader's log, on the wall clock that all nodes of one
 * machine share. The client connects only to the standby that is to be promoted, and tries to
 * insert a row every 10 ms. It reconnects if it loses its session.
 */
public final class GrantToWrite {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration BEAT = Duration.ofMillis(10);
  private static final String GRANTED = " PrimaryGranted[";

  private GrantToWrite() {}

  /**
   * Switches a redundant cluster over, and returns the measured time.
   *
   * @param number the ID that the client puts into the keys of its rows, which must not be used
   *     twice with the same database
   * @throws DrillFailed if the switchover does not finish within a minute
   */
  public static Duration measure(RunningCluster cluster, int number) {
    Scene scene = Scene.of(cluster);
    NodeId next = scene.standby().node();
    var plan = new Writer.Plan(number, BEAT, List.of(scene.standby()));
    try (Writer client = Writer.start(plan, cluster.client())) {
      var _ = cluster.switchover(next);
      Await.until(LIMIT, next + " is written to", () -> !client.commits().acknowledged().isEmpty());
      Await.until(
          LIMIT,
          next + " serves clients",
          () -> cluster.status().flatMap(ClusterStatus::primary).filter(next::equals).isPresent());
      Commit first = client.commits().acknowledged().getFirst();
      Instant written = Instant.now().minus(ProbeClock.now().since(first.acknowledged()));
      return Duration.between(lastGrant(cluster.logs()), written);
    }
  }

  private static Instant lastGrant(List<Path> logs) {
    return logs.stream()
        .flatMap(log -> lines(log).stream())
        .filter(line -> line.contains(" committed ") && line.contains(GRANTED))
        .map(line -> Instant.parse(line.substring(0, line.indexOf(' '))))
        .max(Comparator.naturalOrder())
        .orElseThrow(() -> new DrillFailed("no log mentions the grant: " + logs));
  }

  private static List<String> lines(Path log) {
    try {
      return Files.readAllLines(log);
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot read " + log, failed);
    }
  }
}
