package dev.regent.agent.postgres.job;

import dev.regent.protocol.report.ProblemCode;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Waiting for conditions, on an injected clock; an interrupt ends the job. */
public final class Waits {
  private final LongSupplier nanos;

  public Waits(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Something to wait for. */
  public interface Condition {
    boolean holds() throws JobFailed, java.io.IOException;
  }

  /** Something that gets on: another value than before means that it did. */
  public interface Progress {
    long done() throws JobFailed, java.io.IOException;
  }

  public long now() {
    return nanos.getAsLong();
  }

  public boolean passed(long since, Duration duration) {
    return now() - since >= duration.toNanos();
  }

  /** Returns whether the condition held before the limit was over; looks at least once. */
  public boolean until(Condition condition, Duration step, Duration limit)
      throws JobFailed, java.io.IOException {
    long start = now();
    while (!condition.holds()) {
      if (passed(start, limit)) {
        return false;
      }
      pause(step);
    }
    return true;
  }

  /**
   * Waits as long as there is progress: gives up when there was none for the pace's patience, and
   * then returns false. However long it takes, what gets on is waited for.
   */
  public boolean whileAdvancing(Condition condition, Progress progress, Pace pace)
      throws JobFailed, java.io.IOException {
    long start = now();
    long checked = start;
    OptionalLong before = OptionalLong.empty();
    while (!condition.holds()) {
      if (passed(checked, pace.patience())) {
        OptionalLong done = OptionalLong.of(progress.done());
        if (done.equals(before)) {
          return false;
        }
        before = done;
        checked = now();
      }
      pause(pace.stepAfter(Duration.ofNanos(now() - start)));
    }
    return true;
  }

  /**
   * How often to look, and for how long something may stand still.
   *
   * @param step the first pause; it grows with the time waited, since looking takes from the
   *     machine that is waited for
   */
  public record Pace(Duration step, Duration patience) {
    private static final Duration LONGEST = Duration.ofMillis(100);
    private static final int SHARE = 50;

    public Duration stepAfter(Duration waited) {
      Duration grown = Duration.ofNanos(Math.min(waited.toNanos() / SHARE, LONGEST.toNanos()));
      return grown.compareTo(step) > 0 ? grown : step;
    }
  }

  public static void pause(Duration step) throws JobFailed {
    try {
      Thread.sleep(step);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw JobFailed.retry(ProblemCode.CANCELLED, "the job was cancelled");
    }
  }
}
