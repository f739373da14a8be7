package dev.regent.agent.guard.core;

import java.time.Duration;

/**
 * Computes the lifetime ({@code valid_lft}) with which the VIP is added. The kernel removes the
 * address when that time has passed without a refresh, even if Regent has failed to remove it (P1).
 */
public final class VipLifetime {
  private static final Duration MARGIN = Duration.ofMillis(1500);

  private VipLifetime() {}

  /**
   * Returns the remaining lease minus 1.5 s, rounded down to whole seconds. Returns zero, which
   * means no limit, if that would not outlast two renewal intervals. One late renewal would
   * otherwise remove the VIP from a healthy primary.
   */
  public static Duration of(Duration remainingLease, Duration renewInterval) {
    Duration whole = Duration.ofSeconds(remainingLease.minus(MARGIN).toSeconds());
    boolean outlasts = whole.compareTo(renewInterval.multipliedBy(2)) > 0;
    return outlasts ? whole : Duration.ZERO;
  }
}
