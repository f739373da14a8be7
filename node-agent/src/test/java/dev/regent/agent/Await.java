package dev.regent.agent;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The way in which this module's tests wait for a process or thread that cannot notify them. */
public final class Await {
  private static final Duration POLL = Duration.ofMillis(5);

  /** A condition whose check may fail, which ends the wait. */
  @FunctionalInterface
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  private Await() {}

  /** Waits until the condition holds, and fails the test after the limit. */
  public static <E extends Exception> void until(
      Duration limit, String what, Condition<E> condition) throws E {
    until(limit, POLL, () -> what, condition);
  }

  /**
   * The same for a condition that is expensive to check.
   *
   * @param what is called only after the limit, so that it can describe the last state
   */
  public static <E extends Exception> void until(
      Duration limit, Duration pause, Supplier<String> what, Condition<E> condition) throws E {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        throw new AssertionError("not within " + limit + ": " + what.get());
      }
      LockSupport.parkNanos(pause.toNanos());
    }
  }
}
