package dev.regent.controller.http.health;

import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.StepPace;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.Step;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of a node's long-running step, such as a rewind or a base backup, as the status
 * shows it.
 *
 * @param text completes the sentence "the node is ...", as in {@code rewinding, 41 % (25 s left)}
 * @param sinceMs the time since the node that answers the request first saw the step
 * @param stillMs how long the step has shown neither progress nor activity
 * @param gaining whether the lag of a standby that is catching up is shrinking
 */
public record ProgressView(
    String step,
    String text,
    long doneBytes,
    Optional<Long> totalBytes,
    Optional<Integer> percent,
    Optional<Long> leftMs,
    long sinceMs,
    long stillMs,
    Optional<Boolean> gaining) {

  private static final Duration HOURS = Duration.ofHours(2);

  public static ProgressView of(StepPace pace, MonotonicTime now) {
    Step step = pace.step();
    return new ProgressView(
        step.kind(),
        verb(step) + amount(pace) + outlook(pace, now).map(" (%s)"::formatted).orElse(""),
        step.done(),
        Optional.of(step.total()).filter(total -> total > 0),
        percent(step),
        pace.timeLeft(now).map(Duration::toMillis),
        now.since(pace.since()).toMillis(),
        pace.still(now).toMillis(),
        pace.gains(now));
  }

  /**
   * Returns the percentage done, if the total is known. It stays below 100, because every step ends
   * with work that cannot be measured in bytes, such as a sync to disk.
   */
  private static Optional<Integer> percent(Step step) {
    return step.total() > 0
        ? Optional.of(Math.clamp(step.done() * 100 / step.total(), 0, 99))
        : Optional.empty();
  }

  private static String verb(Step step) {
    return Step.Kind.of(step.kind())
        .map(kind ->
            switch (kind) {
              case RECOVERY -> "recovering";
              case REWIND -> "rewinding";
              case CATCH_UP -> "catching up";
              case COPY -> "copying";
              case RESTORE -> "copying from a backup";
              case REPAIR -> "repairing from a backup";
              case FETCH -> "fetching the witness's WAL";
            })
        .orElse("busy with " + step.kind());
  }

  private static String amount(StepPace pace) {
    Step step = pace.step();
    if (step.is(Step.Kind.CATCH_UP)) {
      return ", %s behind".formatted(ByteFormat.of(pace.left()));
    }
    return percent(step)
        .map(", %d %%"::formatted)
        .orElse(step.done() > 0 ? ", %s done".formatted(ByteFormat.of(step.done())) : "");
  }

  private static Optional<String> outlook(StepPace pace, MonotonicTime now) {
    boolean loses = pace.gains(now).equals(Optional.of(false));
    if (pace.still(now).compareTo(StepPace.WINDOW) >= 0) {
      return Optional.of(
          (loses ? "not gaining, " : "") + "no progress for " + time(pace.still(now)));
    }
    return loses
        ? Optional.of("not gaining on the primary")
        : pace.timeLeft(now).map(left -> time(left) + " left");
  }

  private static String time(Duration time) {
    return time.compareTo(HOURS) < 0 ? Backlog.spoken(time) : DurationFormat.of(time);
  }
}
