package dev.regent.config.settings.timing;

import dev.regent.config.settings.check.InvalidSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The clockwork of the lease (V1 to V7, H2, H3, R1). Shared by all nodes of a formation.
 *
 * <p><b>Invariants.</b> Those of {@link LeaseTimingRules}.
 *
 * @param ttl how long a voter's slot is taken by one renewal; also the maximum TTL of the formation
 * @param renewInterval how often the holder asks for a renewal
 * @param suspectTime silence after which a voter suspects the holder (R1)
 * @param clockRateBound rho in percent: the largest difference of two clocks' rates (V5)
 * @param fenceBudget time that the daemon's own fence needs before the lease ends (H2)
 * @param guardBudget time that the guard's kill needs before the lease ends (H3)
 * @param leastPatience a lower bound for {@link #patience}, which is zero except in the profile lan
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
   * Returns how long a query, a flush, a standby or a daemon's report may take. A very short
   * suspect time suits only the guard's datagrams.
   */
  public Duration patience() {
    return isShorterThanPatience() ? leastPatience : suspectTime;
  }

  /** Returns whether this is the lease of the profile lan, which needs a synchronous mode. */
  public boolean isShorterThanPatience() {
    return suspectTime.compareTo(leastPatience) < 0;
  }

  /** Returns these timings with a lower bound for their patience. */
  public LeaseTimings withPatience(Duration least) {
    return new LeaseTimings(
        ttl, renewInterval, suspectTime, clockRateBound, fenceBudget, guardBudget, least);
  }

  /** The lease's validity at its holder, counted from the sending of the round (V5). */
  public Duration holderValidity() {
    return validity(ttl, clockRateBound);
  }

  /** Silence of the voters, counted from the sending of a round, after which H2 fences. */
  public Duration fenceAfter() {
    return holderValidity().minus(fenceBudget);
  }

  /** Silence of the voters, counted from the sending of a round, after which the guard kills. */
  public Duration guardAfter() {
    return guardAfter(ttl);
  }

  /** The same where the voters keep their slots for {@code maximumTtl} only (V5). */
  public Duration guardAfter(Duration maximumTtl) {
    Duration least = maximumTtl.compareTo(ttl) < 0 ? maximumTtl : ttl;
    return validity(least, clockRateBound).minus(guardBudget);
  }

  /** The time between two renewals after which the holder is fenced or suspected (H2, R1). */
  public Duration toleratedSilence() {
    return Collections.min(List.of(fenceAfter(), suspectTime));
  }

  /** The longest silence of a holder that lives and of which one renewal got lost (R1, R7). */
  public Duration oneRenewalLost() {
    return oneRenewalLost(renewInterval, fenceBudget);
  }

  /** Returns these timings with at least the given rho, which may shorten the suspect time. */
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
