package dev.regent.simulation.harness.os;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls for a condition in other processes, which cannot notify this one.
 *
 * <p>The usual pace suits cheap checks, short-lived states and measurements. A request, a query or
 * a command takes CPU time from the cluster, so a lasting state is awaited slowly.
 */
public final class Await {
  private static final Duration PACE = Duration.ofMillis(20);
  private static final Duration SLOW_PACE = Duration.ofMillis(250);
  private static final Duration SLOWEST_PACE = Duration.ofSeconds(1);

  private Await() {}

  /** Returns whether the condition became true within the limit. */
  public static boolean holds(Duration limit, BooleanSupplier condition) {
    return poll(limit, PACE, PACE, condition::getAsBoolean, holds -> holds);
  }

  /** Does the same as {@link #holds} at a slow pace. */
  public static boolean holdsSlowly(Duration limit, BooleanSupplier condition) {
    return poll(limit, SLOW_PACE, SLOWEST_PACE, condition::getAsBoolean, holds -> holds);
  }

  /** Waits until the condition is true, and throws {@link DrillFailed} after the limit. */
  public static void until(Duration limit, String what, BooleanSupplier condition) {
    if (!holds(limit, condition)) {
      throw timeout(limit, what);
    }
  }

  /** Does the same as {@link #until} at a slow pace. */
  public static void untilSlowly(Duration limit, String what, BooleanSupplier condition) {
    if (!holdsSlowly(limit, condition)) {
      throw timeout(limit, what);
    }
  }

  /** Waits until the source has a value, and throws {@link DrillFailed} after the limit. */
  public static <T> T some(Duration limit, String what, Supplier<Optional<T>> source) {
    return poll(limit, PACE, PACE, source, Optional::isPresent)
        .orElseThrow(() -> timeout(limit, what));
  }

  /**
   * Repeats an attempt at a slow pace until its result is the wanted one.
   *
   * @throws DrillFailed with the last result, when the limit is over
   */
  public static <T> T result(
      Duration limit, String what, Supplier<T> attempt, Predicate<T> wanted) {
    record Attempt<T>(T result, boolean isWanted) {}
    Attempt<T> last =
        poll(
            limit,
            SLOW_PACE,
            SLOWEST_PACE,
            () -> {
              T result = attempt.get();
              return new Attempt<>(result, wanted.test(result));
            },
            Attempt::isWanted);
    if (!last.isWanted()) {
      throw timeout(limit, "%s; the last result was: %s".formatted(what, last.result()));
    }
    return last.result();
  }

  /** Returns the last result. Each pause is as long as the attempt before it, within bounds. */
  private static <T> T poll(
      Duration limit,
      Duration shortestPause,
      Duration longestPause,
      Supplier<T> attempt,
      Predicate<T> wanted) {
    MonotonicTime end = ProbeClock.now().plus(limit);
    while (true) {
      MonotonicTime start = ProbeClock.now();
      T result = attempt.get();
      if (wanted.test(result)
          || ProbeClock.now().isAtLeast(end)
          || Thread.currentThread().isInterrupted()) {
        return result;
      }
      long took = ProbeClock.now().since(start).toNanos();
      LockSupport.parkNanos(Math.clamp(took, shortestPause.toNanos(), longestPause.toNanos()));
    }
  }

  private static DrillFailed timeout(Duration limit, String what) {
    return new DrillFailed("not within %d s: %s".formatted(limit.toSeconds(), what));
  }

  /** Waits until that thread has ended, or this one is interrupted. */
  public static void ended(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets time pass, for a fault that lasts or to observe that nothing happens. */
  public static void pass(Duration duration) {
    var _ = holds(duration, () -> false);
  }
}
