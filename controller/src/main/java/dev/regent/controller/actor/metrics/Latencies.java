package dev.regent.controller.actor.metrics;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/** A histogram of durations in the form that Prometheus uses. It is thread-safe. */
public final class Latencies {
  /** The buckets' upper bounds. */
  public static final List<Duration> BOUNDS =
      LongStream.of(1, 5, 25, 100, 250, 1000, 2500).mapToObj(Duration::ofMillis).toList();

  private final long[] within = new long[BOUNDS.size()];
  private long count;
  private Duration sum = Duration.ZERO;

  /**
   * The totals so far. For each bound, {@code within} counts the durations that do not exceed it.
   */
  public record Counts(List<Long> within, long count, Duration sum) {}

  /** Records one duration. */
  public synchronized void add(Duration took) {
    for (int i = 0; i < within.length; i++) {
      within[i] += took.compareTo(BOUNDS.get(i)) <= 0 ? 1 : 0;
    }
    count++;
    sum = sum.plus(took);
  }

  /** Returns a consistent snapshot. */
  public synchronized Counts counts() {
    return new Counts(LongStream.of(within).boxed().toList(), count, sum);
  }
}
