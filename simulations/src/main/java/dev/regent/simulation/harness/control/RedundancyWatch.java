package dev.regent.simulation.harness.control;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import java.time.Duration;
import java.util.Optional;

/** Tracks since when the cluster has been redundant without interruption. */
public final class RedundancyWatch implements AutoCloseable {
  /** Redundancy must last this long to count, as a standby may stream briefly and disconnect. */
  private static final Duration STEADY = Duration.ofSeconds(1);

  private static final Duration PACE = Duration.ofMillis(200);

  private final Check check;
  private final Thread thread = new Thread(this::work, "redundancy");
  private volatile Optional<MonotonicTime> since = Optional.empty();
  private volatile MonotonicTime looked = ProbeClock.now();
  private volatile boolean ended;

  private RedundancyWatch(Check check) {
    this.check = check;
  }

  /** A check of redundancy. Only one thread calls it at a time. */
  public interface Check {
    /** Returns whether the cluster is redundant now. */
    boolean holds();

    /** Returns what was missing at the last check. */
    String missing();
  }

  /** Starts watching the cluster. */
  public static RedundancyWatch start(RunningCluster cluster) {
    return start(new RedundancyCheck(cluster));
  }

  /** Starts watching with the given check. */
  public static RedundancyWatch start(Check check) {
    RedundancyWatch watch = new RedundancyWatch(check);
    watch.thread.setDaemon(true);
    watch.thread.start();
    return watch;
  }

  /**
   * Returns when the cluster is redundant and every voter is ready for a failover. For a while
   * after its start, a voter neither grants a new lease nor declares a primary silent (V3), which
   * would slow down the next failover.
   *
   * @throws DrillFailed if that takes too long
   */
  public static void awaitCalm(RunningCluster cluster, Duration limit) {
    try (RedundancyWatch watch = start(cluster)) {
      if (watch.await(limit).isEmpty()) {
        throw new DrillFailed("the cluster is not redundant before the fault: " + watch.missing());
      }
      Await.until(
          limit,
          "every voter has an opinion",
          () -> cluster.status().filter(status -> status.unsettled().isEmpty()).isPresent());
    }
  }

  /** Waits for steady redundancy and returns when it began, or empty after the limit. */
  public Optional<MonotonicTime> await(Duration limit) {
    MonotonicTime asked = ProbeClock.now();
    Await.holds(limit, () -> isSteady(asked));
    return isSteady(asked) ? since : Optional.empty();
  }

  /** Returns what was missing at the last check. */
  public String missing() {
    return check.missing();
  }

  @Override
  public void close() {
    ended = true;
    Await.ended(thread);
  }

  private boolean isSteady(MonotonicTime asked) {
    return looked.isAtLeast(asked)
        && since.filter(start -> looked.since(start).compareTo(STEADY) >= 0).isPresent();
  }

  // Each result is dated by the start of its check, and is assumed to hold until the next check.
  private void work() {
    while (!ended) {
      MonotonicTime now = ProbeClock.now();
      if (!check.holds()) {
        since = Optional.empty();
      } else if (since.isEmpty()) {
        since = Optional.of(now);
      }
      looked = now;
      Await.holds(PACE, () -> ended);
    }
  }
}
