package dev.regent.simulation.harness.control;

import java.time.Duration;

/** The cluster's timings, which tell a drill how long to observe it. */
public record Timings(Duration lease, Duration suspect) {
  private static final Duration MARGIN = Duration.ofSeconds(2);

  /** Returns the time within which all consequences of a silent node have occurred. */
  public Duration watch() {
    return lease.plus(suspect).plus(MARGIN);
  }
}
