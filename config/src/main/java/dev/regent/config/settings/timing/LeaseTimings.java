package dev.regent.config.settings.timing;

import dev.regent.config.settings.check.InvalidSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timings of the lease (V1 to V7, H2, H3, R1). All nodes that share a ledger use the same ones.
 * The holder is the node that holds the lease.
 *
 * <p>The constructor enforces {@link LeaseTimingRules}.
 *
 * @param ttl how long a voter's lease grant lasts after a renewal. A newly formed ledger also takes
 *     this value as its maximum TTL.
 * @param renewInterval how often the holder asks for a renewal
 * @param suspectTime how long the holder must be silent before a voter suspects it (R1)
 * @param clockRateBound rho, the largest difference between the rates of two clocks, in percent
 *     (V5)
 * @param fenceBudget the time that the daemon reserves for fencing before the lease ends (H2)
 * @param guardBudget the time that the guard reserves for killing the server before the lease ends
 *     (H3)
 * @param leastPatience a lower bound for {@link #patience}, the time limit for queries and similar
 *     waits. The bound is zero except in the profile {@code lan}.
 */
public record LeaseTimings(
    Duration ttl,
    Duration renewInterval,
    Duration suspectTime,
    int clockRateBound,
    Duration fenceBudget,
    Duration guardBudget,
    Duration leastPatience) {

  public LeaseTimings {
    InvalidSettings.throwIfAny(
        LeaseTimingRules.violations(
            new LeaseTimingRules.Lease(
                ttl, renewInterval, suspectTime, clockRateBound, fenceBudget, guardBudget)));
  }

  /**
   * Returns how long Regent waits for a query, a flush, a standby or a daemon's report. This is the
   * suspect time, but at least {@code leastPatience}. The very short suspect time of the profile
   * {@code lan} suits the guard's UDP renewals, but is too short for these waits.
   */
  public Duration patience() {
    return isShorterThanPatience() ? leastPatience : suspectTime;
  }

  /**
   * Returns whether the suspect time is shorter than {@link #patience}. That is so only in the
   * profile {@code lan}, which needs a synchronous mode.
   */
  public boolean isShorterThanPatience() {
    return suspectTime.compareTo(leastPatience) < 0;
  }

  /** Returns these timings with a lower bound for {@link #patience}. */
  public LeaseTimings withPatience(Duration least) {
    return new LeaseTimings(
        ttl, renewInterval, suspectTime, clockRateBound, fenceBudget, guardBudget, least);
  }

  /**
   * Returns how long the holder may rely on the lease, counted from when it sent the renewal
   * request (V5).
   */
  public Duration holderValidity() {
    return validity(ttl, clockRateBound);
  }

  /**
   * Returns the time from sending the last acknowledged renewal until the holder fences itself
   * (H2).
   */
  public Duration fenceAfter() {
    return holderValidity().minus(fenceBudget);
  }

  /**
   * Returns the time from sending the last acknowledged renewal until the guard kills the server.
   */
  public Duration guardAfter() {
    return guardAfter(ttl);
  }

  /**
   * Like {@link #guardAfter()}, for voters whose lease grants last at most {@code maximumTtl} (V5).
   */
  public Duration guardAfter(Duration maximumTtl) {
    Duration least = maximumTtl.compareTo(ttl) < 0 ? maximumTtl : ttl;
    return validity(least, clockRateBound).minus(guardBudget);
  }

  /**
   * Returns the longest gap between two renewals that the lease tolerates. After that time, the
   * holder fences itself or the voters suspect it (H2, R1).
   */
  public Duration toleratedSilence() {
    return Collections.min(List.of(fenceAfter(), suspectTime));
  }

  /**
   * Returns the longest time between two successful renewals of a healthy holder if one renewal
   * between them is lost (R1, R7).
   */
  public Duration oneRenewalLost() {
    return oneRenewalLost(renewInterval, fenceBudget);
  }

  /**
   * Returns these timings with a {@code clockRateBound} of at least {@code rho}. A higher bound
   * shortens {@link #holderValidity}, so the suspect time is shortened too if that is necessary to
   * keep it below that validity.
   */
  LeaseTimings allowingFor(int rho) {
    int bound = Math.max(rho, clockRateBound);
    Duration suspect = Collections.min(List.of(suspectTime, validity(ttl, bound).minusMillis(1)));
    return new LeaseTimings(
        ttl, renewInterval, suspect, bound, fenceBudget, guardBudget, leastPatience);
  }

  static Duration oneRenewalLost(Duration renewInterval, Duration fenceBudget) {
    return renewInterval.multipliedBy(2).plus(fenceBudget);
  }

  static Duration validity(Duration ttl, int clockRateBound) {
    return ttl.multipliedBy(100 - clockRateBound).dividedBy(100);
  }
}
