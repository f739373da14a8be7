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
 * <p>Polling is fast, so that a test acts on a state as soon as it is reported. If a process
 * reports a state before it has really reached it, slower polling would hide that bug, because the
 * process would have caught up by the time the test acts.
 */
public final class Await {
  private static final Pace FAST = new Pace(Duration.ofMillis(20), Duration.ofMillis(20));
  private static final Pace SLOW = new Pace(Duration.ofMillis(250), Duration.ofSeconds(1));

  /** Each pause is as long as the attempt before it, within these bounds. */
  private record Pace(Duration shortest, Duration longest) {
    void pauseAfter(Duration attempt) {
      LockSupport.parkNanos(Math.clamp(attempt.toNanos(), shortest.toNanos(), longest.toNanos()));
    }
  }

  private Await() {}

  /** Returns whether the condition became true within the limit. */
  public static boolean holds(Duration limit, BooleanSupplier condition) {
    return poll(limit, FAST, condition::getAsBoolean, holds -> holds);
  }

  /** Waits until the condition is true, and throws {@link DrillFailed} after the limit. */
  public static void until(Duration limit, String what, BooleanSupplier condition) {
    if (!holds(limit, condition)) {
      throw timeout(limit, what);
    }
  }

  /** Waits until the source has a value, and throws {@link DrillFailed} after the limit. */
  public static <T> T some(Duration limit, String what, Supplier<Optional<T>> source) {
    return poll(limit, FAST, source, Optional::isPresent).orElseThrow(() -> timeout(limit, what));
  }

  /**
   * Repeats an expensive attempt at a slow pace until its result is the wanted one.
   *
   * @throws DrillFailed with the last result, when the limit is over
   */
  public static <T> T result(
      Duration limit, String what, Supplier<T> attempt, Predicate<T> wanted) {
    record Attempt<T>(T result, boolean isWanted) {}
    Attempt<T> last =
        poll(
            limit,
            SLOW,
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

  /** Returns the last result, whether or not it is the wanted one. */
  private static <T> T poll(Duration limit, Pace pace, Supplier<T> attempt, Predicate<T> wanted) {
    MonotonicTime end = ProbeClock.now().plus(limit);
    while (true) {
      MonotonicTime start = ProbeClock.now();
      T result = attempt.get();
      if (wanted.test(result)
          || ProbeClock.now().isAtLeast(end)
          || Thread.currentThread().isInterrupted()) {
        return result;
      }
      pace.pauseAfter(ProbeClock.now().since(start));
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
