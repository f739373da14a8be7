package dev.regent.agent.cli.command;

import dev.regent.agent.cli.Terminal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Paces a command that polls until something has happened, and ends the wait at its deadline. The
 * usual loop is {@code while (isPending() && waiter.pause())}, which adds no delay if nothing is
 * pending.
 */
public final class Waiter {
  private static final Duration USUAL_INTERVAL = Duration.ofMillis(100);

  private final LongSupplier nanoTime;
  private final Duration limit;
  private Duration interval = USUAL_INTERVAL;
  private long start;

  private Waiter(LongSupplier nanoTime, long start, Duration limit) {
    this.nanoTime = nanoTime;
    this.start = start;
    this.limit = limit;
  }

  /** Returns a waiter whose limit counts from now. */
  public static Waiter of(Terminal terminal, Duration limit) {
    return since(terminal, terminal.nanoTime().getAsLong(), limit);
  }

  /** Returns a waiter whose limit counts from an earlier reading of the terminal's clock. */
  public static Waiter since(Terminal terminal, long start, Duration limit) {
    return new Waiter(terminal.nanoTime(), start, limit);
  }

  /** Returns a waiter without a deadline, for a loop that has its own condition for giving up. */
  public static Waiter unlimited() {
    return new Waiter(() -> 0, 0, ChronoUnit.FOREVER.getDuration());
  }

  /** Sets the time between two polls. */
  public Waiter every(Duration time) {
    interval = time;
    return this;
  }

  /** Counts the limit from now, because the awaited work has shown progress. */
  public void restart() {
    start = nanoTime.getAsLong();
  }

  /** Sleeps until the next poll. Returns false if the time is up or the thread is interrupted. */
  public boolean pause() {
    if (Duration.ofNanos(nanoTime.getAsLong() - start).compareTo(limit) >= 0) {
      return false;
    }
    try {
      Thread.sleep(interval);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Polls the condition, and returns whether it held in time. The first check happens at once, even
   * if the time is already up.
   */
  public boolean until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!pause()) {
        return false;
      }
    }
    return true;
  }
}
