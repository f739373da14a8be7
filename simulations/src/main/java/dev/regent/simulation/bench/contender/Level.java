package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.probes.Writer;
import java.time.Duration;
import java.util.Locale;

/** The timing settings of a product. */
public enum Level {
  /** The product's defaults. */
  DEFAULT,
  /** The fastest settings that the product allows and works with. */
  FAST,
  /** Regent's profile lan. The other products have nothing shorter than their fastest settings. */
  LAN;

  /** Returns the name on the command line. */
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
