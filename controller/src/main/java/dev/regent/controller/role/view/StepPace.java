package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.Step;
import java.time.Duration;
import java.util.Optional;

/**
 * The rate at which the rest of a long step shrinks, from which the time left follows. For a
 * standby that is catching up, that rate is its gain on the primary.
 *
 * @param since when the voter first saw the step
 * @param advancedAt when the step last showed progress or work
 * @param older the sample from which the rate is measured, which is one to two windows old
 * @param newer the sample that replaces {@code older} when it is one window old
 */
public record StepPace(
    Step step,
    MonotonicTime since,
    MonotonicTime advancedAt,
    Sample older,
    Sample newer,
    Sample latest) {

  /** The shortest window, and the time after which a step without progress stands still. */
  public static final Duration WINDOW = Duration.ofSeconds(10);

  /** A rate over a shorter time would be mostly noise. */
  private static final Duration SHORTEST = Duration.ofSeconds(3);

  /** The window of a step that runs for long is this fraction of its age. */
  private static final int WINDOWS = 10;

  /** The bytes that were left at some time. */
  public record Sample(MonotonicTime at, long left) {}

  static StepPace begin(Step step, MonotonicTime now) {
    Sample first = new Sample(now, left(step));
    return new StepPace(step, now, now, first, first, first);
  }

  /** Returns the pace after another measurement. A step that goes back has begun again. */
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
      // A large copy is counted less often than it is reported.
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

  /** Returns how long the step has shown neither progress nor work. */
  public Duration still(MonotonicTime now) {
    return now.since(advancedAt);
  }

  /** Returns nothing unless a recent rate is known at which the step would end. */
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
