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
  /**
   * Regent's profile {@code lan}. The other products have no equivalent, and use the same settings
   * as for {@link #FAST}.
   */
  LAN;

  /** Returns the name on the command line. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns how long the measuring client waits for an answer before it gives up a session. No
   * outage after a lost link can measure less than this, so with {@code lan} the timeout is shorter
   * than the lease.
   */
  public Duration clientTimeout() {
    return this == LAN ? Duration.ofMillis(500) : Writer.ANSWER_TIMEOUT;
  }
}
