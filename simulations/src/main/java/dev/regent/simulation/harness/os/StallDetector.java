package dev.regent.simulation.harness.os;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Measures the longest time for which this process got no CPU. The nodes' processes run on the same
 * machine and stall with it, so a delay during such a stall says nothing about Regent. One thread
 * must call {@link #run} every {@link #BEAT}, and any thread may read the result.
 */
public final class StallDetector implements Runnable {
  public static final Duration BEAT = Duration.ofMillis(10);

  /**
   * A test with a stall at least this long is reported as disturbed, because the times that it
   * measured are unreliable.
   */
  public static final Duration LONG = Duration.ofMillis(200);

  private final Supplier<MonotonicTime> clock;
  private Optional<MonotonicTime> before = Optional.empty();
  private Duration longest = Duration.ZERO;

  public StallDetector() {
    this(ProbeClock::now);
  }

  StallDetector(Supplier<MonotonicTime> clock) {
    this.clock = clock;
  }

  /**
   * Records how late this call is. The first call only notes the time, so that a delay in starting
   * the thread does not count.
   */
  @Override
  public synchronized void run() {
    MonotonicTime now = clock.get();
    before.ifPresent(last -> {
      Duration late = now.since(last).minus(BEAT);
      longest = late.compareTo(longest) > 0 ? late : longest;
    });
    before = Optional.of(now);
  }

  /** Returns the longest stall since the first call of {@link #run}. */
  public synchronized Duration longest() {
    return longest;
  }
}
