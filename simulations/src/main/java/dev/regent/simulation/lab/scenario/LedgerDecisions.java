package dev.regent.simulation.lab.scenario;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.scenario.Recording.Kind;
import dev.regent.simulation.scenario.Recording.Mark;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Collects the ledger's events during a run in the lab, to show them on one timeline with what the
 * test clients observed.
 */
public final class LedgerDecisions {
  private static final int PARTS = 3;

  private LedgerDecisions() {}

  /** Returns the decisions since an instant, from the node that reports the most. */
  static List<Mark> since(MonotonicTime start, RunningCluster cluster) {
    Instant wall = Instant.now();
    MonotonicTime now = ProbeClock.now();
    return cluster.nodes().stream()
        .map(node ->
            cluster.history(node).stream()
                .flatMap(line -> mark(line, wall, now.since(start)).stream())
                .toList())
        .max((one, other) -> Integer.compare(one.size(), other.size()))
        .orElse(List.of());
  }

  /**
   * Converts a line of the ledger's history to an event on the run's timeline. Returns empty if the
   * line is older than the run, or has no text after its revision.
   *
   * @param line a line that begins with its wall-clock time and its revision
   * @param wall a reading of the wall clock
   * @param now how long the run had lasted when {@code wall} was read
   */
  public static Optional<Mark> mark(String line, Instant wall, Duration now) {
    String[] parts = line.split(" ", PARTS);
    Duration ago = Duration.between(Instant.parse(parts[0]), wall);
    long at = now.minus(ago).toNanos();
    return at < 0 || parts.length < PARTS
        ? Optional.empty()
        : Optional.of(new Mark(at, Kind.DECISION, parts[2]));
  }
}
