package dev.regent.agent.notify.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The course of one problem.
 *
 * @param since when it last appeared or disappeared
 * @param subject present from the message about its beginning to that about its end
 * @param beginnings its recent announced beginnings
 * @param unrecorded how many beginnings were announced since the ledger's last record
 */
record ProblemTrack(
    Problem problem,
    String text,
    boolean present,
    MonotonicTime since,
    Optional<String> subject,
    List<MonotonicTime> beginnings,
    int unrecorded) {
  /** A change must last this long, so that the steps of a switchover cause no messages. */
  private static final Duration STEADY = Duration.ofSeconds(3);

  private static final int FLAPS = 3;
  private static final Duration FLAPPING_WINDOW = Duration.ofMinutes(10);
  private static final Duration QUIET = Duration.ofMinutes(5);

  static ProblemTrack of(Problem problem, Optional<String> subject, MonotonicTime now) {
    return new ProblemTrack(problem, problem.title(), true, now, subject, List.of(), 0);
  }

  ProblemTrack seen(Optional<String> current, MonotonicTime now) {
    return new ProblemTrack(
        problem,
        current.orElse(text),
        current.isPresent(),
        current.isPresent() == present ? since : now,
        subject,
        beginnings,
        unrecorded);
  }

  /** Returns the track after its next message, if one is due. */
  Optional<ProblemTrack> announced(String prefix, MonotonicTime now) {
    Duration wait = !present && isFlapping() ? QUIET : STEADY;
    if (present == subject.isPresent() || now.isBefore(since.plus(wait))) {
      return Optional.empty();
    }
    if (!present) {
      return Optional.of(
          new ProblemTrack(problem, text, false, since, Optional.empty(), beginnings, unrecorded));
    }
    List<MonotonicTime> recent =
        Stream.concat(
                beginnings.stream().filter(at -> now.isBefore(at.plus(FLAPPING_WINDOW))),
                Stream.of(now))
            .toList();
    String id = "%s-%08x-%d".formatted(prefix, key(problem).hashCode(), unrecorded);
    return Optional.of(
        new ProblemTrack(problem, text, true, since, Optional.of(id), recent, unrecorded + 1));
  }

  static String key(Problem problem) {
    return problem.severity() + " " + problem.title();
  }

  private boolean isFlapping() {
    return beginnings.size() >= FLAPS;
  }

  /** Returns the message about the problem's beginning, while that is the last one. */
  Optional<Notification> beginning() {
    String flapping =
        "This problem keeps coming back, and its end will be reported when it has been gone for"
            + " %s: ".formatted(DurationFormat.of(QUIET));
    return subject.map(id ->
        isFlapping()
            ? new Notification(Notice.Kind.FLAPPING, id, problem, flapping + text)
            : new Notification(Notice.Kind.BEGAN, id, problem, text));
  }

  Notification end() {
    return new Notification(Notice.Kind.ENDED, subject.orElseThrow(), problem, text);
  }

  ProblemTrack recorded() {
    return new ProblemTrack(problem, text, present, since, subject, beginnings, 0);
  }

  boolean isForgotten(MonotonicTime now) {
    return !present
        && subject.isEmpty()
        && unrecorded == 0
        && now.isAtLeast(since.plus(FLAPPING_WINDOW));
  }
}
