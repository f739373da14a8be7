package dev.regent.controller.actor.metrics;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/** A histogram of durations, as Prometheus reads one. Thread-safe. */
public final class Latencies {
  /** The buckets' upper bounds. */
  public static final List<Duration> BOUNDS =
      LongStream.of(1, 5, 25, 100, 250, 1000, 2500).mapToObj(Duration::ofMillis).toList();

  private final long[] within = new long[BOUNDS.size()];
  private long count;
  private Duration sum = Duration.ZERO;

  /** All so far; {@code within} has for each bound how many took no longer. */
  public record Counts(List<Long> within, long count, Duration sum) {}

  /** Counts one. */
  public synchronized void add(Duration took) {
    for (int i = 0; i < within.length; i++) {
      within[i] += took.compareTo(BOUNDS.get(i)) <= 0 ? 1 : 0;
    }
    count++;
    sum = sum.plus(took);
  }

  /** As of one moment. */
  public synchronized Counts counts() {
    return new Counts(LongStream.of(within).boxed().toList(), count, sum);
  }
}
