package dev.regent.agent.engine.postgres.job;

import dev.regent.protocol.report.ProblemCode;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Waits for conditions, using an injected clock. An interrupt cancels the job. */
public final class Waits {
  private final LongSupplier nanos;

  public Waits(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** A condition to wait for. */
  public interface Condition {
    boolean holds() throws JobFailed, java.io.IOException;
  }

  /** A measure of progress. Any change of the value counts as progress. */
  public interface Progress {
    long done() throws JobFailed, java.io.IOException;
  }

  public long now() {
    return nanos.getAsLong();
  }

  public boolean passed(long since, Duration duration) {
    return now() - since >= duration.toNanos();
  }

  /** Returns whether the condition held within the limit. It is checked at least once. */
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
   * Waits for a condition for as long as there is progress, with no overall limit. Progress is
   * measured once per {@link Pace#patience}, and the method returns false when two consecutive
   * measurements are equal.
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
   * How often to check a condition, and how long progress may stall.
   *
   * @param step the first pause. Pauses grow with the time waited, because each check takes
   *     resources from the work that is awaited.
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
