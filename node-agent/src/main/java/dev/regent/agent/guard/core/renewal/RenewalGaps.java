package dev.regent.agent.guard.core.renewal;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Measures the time between successful lease renewals, whether the daemon or the guard made them.
 * The result helps the operator to choose a timing profile, which is a named set of timings such as
 * the lease's duration. No decision depends on it.
 *
 * @param round when the requests of the newest successful renewal were sent
 * @param latest the latest unusual gap
 */
public record RenewalGaps(MonotonicTime round, Optional<Gap> latest) {
  /**
   * How late a renewal must be to count as a gap. No timing profile would fail over because of a
   * shorter delay.
   */
  public static final Duration UNUSUAL = Duration.ofMillis(320);

  /** Gaps this close together count as one, with the length of the longest. */
  public static final Duration APART = Duration.ofSeconds(5);

  /**
   * The time from sending the requests of one successful renewal until the next renewal succeeded.
   */
  public record Gap(MonotonicTime endedAt, Duration length) {}

  public static RenewalGaps since(MonotonicTime now) {
    return new RenewalGaps(now, Optional.empty());
  }

  public RenewalGaps renewed(MonotonicTime next, Duration interval, MonotonicTime now) {
    if (!round.isBefore(next)) {
      return this;
    }
    Duration length = now.since(round);
    boolean isNews =
        length.compareTo(interval.plus(UNUSUAL)) >= 0
            && latest
                .filter(gap -> now.isBefore(gap.endedAt().plus(APART)))
                .filter(gap -> gap.length().compareTo(length) >= 0)
                .isEmpty();
    return new RenewalGaps(next, isNews ? Optional.of(new Gap(now, length)) : latest);
  }
}
