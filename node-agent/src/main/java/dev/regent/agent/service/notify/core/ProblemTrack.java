package dev.regent.agent.service.notify.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state and recent history of one problem.
 *
 * @param since when the problem last appeared or disappeared
 * @param subject the ID of its messages; present from the message about its beginning until the
 *     message about its end
 * @param beginnings its recent announced beginnings
 * @param unrecorded how many beginnings were announced since the {@link Announcer}'s state was last
 *     stored in the ledger. The count is part of the next message ID, which makes that ID unique.
 */
record ProblemTrack(
    Problem problem,
    String text,
    Cause cause,
    boolean present,
    MonotonicTime since,
    Optional<String> subject,
    List<Beginning> beginnings,
    int unrecorded) {
  private static final int FLAPS = 3;
  private static final Duration FLAPPING_WINDOW = Duration.ofMinutes(10);
  private static final Duration QUIET = Duration.ofMinutes(5);

  record Beginning(MonotonicTime at, Cause cause) {}

  static ProblemTrack of(Problem problem, Optional<String> subject, MonotonicTime now) {
    return new ProblemTrack(
        problem, problem.title(), Cause.FAULT, true, now, subject, List.of(), 0);
  }

  ProblemTrack seen(Optional<Announcer.Finding> current, MonotonicTime now) {
    return new ProblemTrack(
        problem,
        current.map(Announcer.Finding::text).orElse(text),
        current.map(Announcer.Finding::cause).orElse(cause),
        current.isPresent(),
        current.isPresent() == present ? since : now,
        subject,
        beginnings,
        unrecorded);
  }

  /**
   * Returns this problem's state after its next message, or empty if no message is due.
   *
   * @param prefix the start of the ID of a new message
   */
  Optional<ProblemTrack> announced(String prefix, MonotonicTime now) {
    Duration untilEnd = isFlapping() ? QUIET : Cause.STEADY;
    Duration wait = present ? cause.patience() : untilEnd;
    if (present == subject.isPresent() || now.isBefore(since.plus(wait))) {
      return Optional.empty();
    }
    if (!present) {
      return Optional.of(
          new ProblemTrack(
              problem, text, cause, false, since, Optional.empty(), beginnings, unrecorded));
    }
    List<Beginning> recent =
        Stream.concat(
                beginnings.stream().filter(one -> now.isBefore(one.at().plus(FLAPPING_WINDOW))),
                Stream.of(new Beginning(now, cause)))
            .toList();
    String id = "%s-%08x-%d".formatted(prefix, key(problem).hashCode(), unrecorded);
    return Optional.of(
        new ProblemTrack(
            problem, text, cause, true, since, Optional.of(id), recent, unrecorded + 1));
  }

  static String key(Problem problem) {
    return problem.severity() + " " + problem.title();
  }

  /**
   * Returns whether the problem is flapping: it has begun at least {@link #FLAPS} times recently.
   * Its end is then announced only after it has been gone for {@link #QUIET}, so its returns cause
   * no messages. Only repetitions of the same fault count, so that planned work or other faults
   * cannot suppress those messages.
   */
  private boolean isFlapping() {
    return beginnings.stream()
            .map(Beginning::cause)
            .filter(one -> !one.planned() && one.equals(beginnings.getLast().cause()))
            .count()
        >= FLAPS;
  }

  /**
   * Returns the message about the problem's beginning, or empty unless it has been announced and
   * its end has not.
   */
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
    return new ProblemTrack(problem, text, cause, present, since, subject, beginnings, 0);
  }

  boolean isForgotten(MonotonicTime now) {
    return !present
        && subject.isEmpty()
        && unrecorded == 0
        && now.isAtLeast(since.plus(FLAPPING_WINDOW));
  }
}
