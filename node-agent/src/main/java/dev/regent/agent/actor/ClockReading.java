package dev.regent.agent.actor;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * The boot clock (CLOCK_BOOTTIME) and the wall clock at one moment. If the difference between the
 * two changes, the agent assumes that the wall clock has jumped (V5). A delay between the two
 * reads, as in a preempted thread, would look like such a jump, so the clocks are then read again.
 */
record ClockReading(MonotonicTime boot, Instant wall) {
  private static final Duration TOLERANCE = Duration.ofMillis(2);

  /**
   * After this many attempts, the last reading is used even if it took too long. At worst, that
   * looks like a jump of the wall clock and ends a lease early.
   */
  private static final int MAX_ATTEMPTS = 10;

  static ClockReading take(Supplier<MonotonicTime> bootClock, InstantSource wallClock) {
    MonotonicTime before = bootClock.get();
    for (int attempt = 1; ; attempt++) {
      Instant wall = wallClock.instant();
      MonotonicTime after = bootClock.get();
      if (after.since(before).compareTo(TOLERANCE) <= 0 || attempt == MAX_ATTEMPTS) {
        return new ClockReading(after, wall);
      }
      before = after;
    }
  }
}
