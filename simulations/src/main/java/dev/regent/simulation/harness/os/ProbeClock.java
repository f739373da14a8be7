package dev.regent.simulation.harness.os;

import dev.regent.agent.linux.clock.BootClock;
import dev.regent.protocol.MonotonicTime;

/**
 * The clock that all test clients and observers in this process share, so that the times that they
 * record can be compared.
 */
public final class ProbeClock {
  private static final BootClock CLOCK = BootClock.open();

  private ProbeClock() {}

  public static MonotonicTime now() {
    return CLOCK.now();
  }
}
