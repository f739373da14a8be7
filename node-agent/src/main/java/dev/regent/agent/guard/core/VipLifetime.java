package dev.regent.agent.guard.core;

import java.time.Duration;

/** The address lifetime that the kernel enforces as a backstop (P1). */
public final class VipLifetime {
  private static final Duration MARGIN = Duration.ofMillis(1500);

  private VipLifetime() {}

  /**
   * Returns floor(remaining lease - 1.5 s). Zero means no lifetime. It is used if the result would
   * not outlast two renewals, because one late renewal would then remove the VIP from a healthy
   * primary.
   */
  public static Duration of(Duration remainingLease, Duration renewInterval) {
    Duration whole = Duration.ofSeconds(remainingLease.minus(MARGIN).toSeconds());
    boolean outlasts = whole.compareTo(renewInterval.multipliedBy(2)) > 0;
    return outlasts ? whole : Duration.ZERO;
  }
}
