package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.probes.Writer;
import java.time.Duration;
import java.util.Locale;

/** Which settings of its timers a product has. */
public enum Level {
  /** As it is shipped. */
  DEFAULT,
  /** The fastest that it allows and works with. */
  FAST,
  /** Regent's profile lan. The other products have nothing shorter than their fastest settings. */
  LAN;

  /** As people write it. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns how long the measuring client waits on a silent session. No outage after a lost link
   * can be shorter than this, so with {@code lan} it is below the lease.
   */
  public Duration clientTimeout() {
    return this == LAN ? Duration.ofMillis(500) : Writer.ANSWER_TIMEOUT;
  }
}
