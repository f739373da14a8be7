package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.Step;
import java.time.Duration;
import java.util.Optional;

/**
 * Measures how fast the remaining work of a long-running {@link Step}, such as a base backup,
 * shrinks, to estimate the time left. For a standby that is catching up, that is the rate at which
 * its lag shrinks. The rate is measured over a window of at least {@link #WINDOW}.
 *
 * @param since when the voter first saw the step
 * @param advancedAt when the step last advanced: its bytes done grew, or its {@code work} counter,
 *     which shows that its processes are active, changed
 * @param older the sample from which the rate is measured, which is one to two windows old
 * @param newer the next sample, which replaces {@code older} once it is itself one window old
 */
public record StepPace(
    Step step,
    MonotonicTime since,
    MonotonicTime advancedAt,
    Sample older,
    Sample newer,
    Sample latest) {

  /**
   * The shortest window over which the rate is measured. It is also the time without progress after
   * which a step counts as stalled.
   */
  public static final Duration WINDOW = Duration.ofSeconds(10);

  /**
   * The shortest measurement that gives an estimate. A rate over a shorter time would be mostly
   * noise.
   */
  private static final Duration SHORTEST = Duration.ofSeconds(3);

  /**
   * The window of a long-running step is its age divided by this number, if that is longer than
   * {@link #WINDOW}.
   */
  private static final int WINDOWS = 10;

  /** The bytes that were left at some time. */
  public record Sample(MonotonicTime at, long left) {}

  static StepPace begin(Step step, MonotonicTime now) {
    Sample first = new Sample(now, left(step));
    return new StepPace(step, now, now, first, first, first);
  }

  /**
   * Returns the pace after another measurement. If the amount done has decreased, the step has
   * restarted, and so does the measurement. A standby that is catching up is exempt, because its
   * lag may grow.
   */
  StepPace seen(Step next, MonotonicTime now) {
    boolean chases = next.is(Step.Kind.CATCH_UP);
    if (!next.kind().equals(step.kind()) || (!chases && next.done() < step.done())) {
      return begin(next, now);
    }
    boolean advances = next.work() != step.work() || next.done() > step.done();
    MonotonicTime advanced = advances ? now : advancedAt;
    Sample sample = new Sample(now, left(next));
    if (!chases && next.total() != step.total()) {
      return new StepPace(next, since, advanced, sample, sample, sample);
    }
    if (!chases && next.done() == step.done()) {
      // A large base backup is measured less often than it is reported, so an unchanged value is
      // not a new sample.
      return new StepPace(next, since, advanced, older, newer, latest);
    }
    Duration window = longer(WINDOW, now.since(since).dividedBy(WINDOWS));
    return now.since(newer.at()).compareTo(window) >= 0
        ? new StepPace(next, since, advanced, newer, sample, sample)
        : new StepPace(next, since, advanced, older, newer, sample);
  }

  /** Returns the bytes that are left, or 0 if the size is unknown. */
  public long left() {
    return latest.left();
  }

  /** Returns the time since the step last advanced (see {@link #advancedAt}). */
  public Duration still(MonotonicTime now) {
    return now.since(advancedAt);
  }

  /**
   * Returns the estimated time left, or nothing if there is no recent rate at which the step would
   * end.
   */
  public Optional<Duration> timeLeft(MonotonicTime now) {
    boolean isRecent =
        still(now).compareTo(WINDOW) < 0
            && now.since(latest.at()).compareTo(longer(WINDOW, span())) < 0;
    return isRecent && left() > 0 && gain() > 0 && span().compareTo(SHORTEST) >= 0
        ? Optional.of(Duration.ofMillis((long) ((double) left() / gain() * span().toMillis())))
        : Optional.empty();
  }

  /** Returns whether a standby gains on the primary, or nothing if it is too early to say. */
  public Optional<Boolean> gains(MonotonicTime now) {
    if (!step.is(Step.Kind.CATCH_UP)) {
      return Optional.empty();
    }
    return timeLeft(now).isPresent()
        ? Optional.of(true)
        : Optional.of(false).filter(_ -> span().compareTo(WINDOW) >= 0);
  }

  private long gain() {
    return older.left() - latest.left();
  }

  private Duration span() {
    return latest.at().since(older.at());
  }

  private static long left(Step step) {
    return Math.max(0, step.total() - step.done());
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
