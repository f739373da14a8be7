package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.probes.Writer;
import java.time.Duration;
import java.util.Locale;

/** The timing settings of a product. */
public enum Level {
  /** The product's defaults. */
  DEFAULT,
  /**
   * Regent's profile {@code fast}. The other products use the fastest settings that they allow and
   * work with.
   */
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
   * Returns how long the measuring client waits for an answer before it gives up a session. After a
   * lost link, the client cannot measure an outage that is shorter than this timeout. With {@code
   * lan}, the usual timeout would hide a fast failover, so a timeout shorter than the lease is
   * used.
   */
  public Duration clientTimeout() {
    return this == LAN ? Duration.ofMillis(500) : Writer.ANSWER_TIMEOUT;
  }
}
