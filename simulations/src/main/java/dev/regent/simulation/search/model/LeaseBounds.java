package dev.regent.simulation.search.model;

import dev.regent.config.settings.timing.LeaseTimings;
import java.time.Duration;

/**
 * The bounds of a lease search, with three voters and two data nodes, a and b, that compete for the
 * lease. In one round, a node sends the same lease request or release to all voters.
 *
 * @param plot the entries that the ledger commits during the search
 * @param ticksPerTtl the number of clock ticks in one TTL
 * @param ticks the total number of clock ticks
 * @param rounds how many rounds of lease requests from node a can arrive; later rounds are lost.
 *     Node b has one such round, and each node has one round of releases.
 * @param crashes the total number of daemon crashes and reboots
 * @param rho the clock drift that the holder allows for, in percent (V5)
 * @param mostStates the number of states at which the search gives up
 */
public record LeaseBounds(
    GrantSequence plot,
    int ticksPerTtl,
    int ticks,
    int rounds,
    int crashes,
    int rho,
    long mostStates)
    implements Bounds {

  /**
   * The percentage by which a holder's clock is slower than a voter's: the most that is allowed.
   */
  public static final int SLOWER = 20;

  static final Duration TTL = Duration.ofSeconds(6);

  public LeaseTimings timings() {
    return new LeaseTimings(
        TTL,
        Duration.ofSeconds(1),
        Duration.ofSeconds(4),
        rho,
        Duration.ofSeconds(1),
        Duration.ofMillis(500),
        Duration.ZERO);
  }

  /** Returns the time on a voter's clock after the given number of ticks. */
  public Duration atVoter(int ticks) {
    return TTL.multipliedBy(ticks).dividedBy(ticksPerTtl);
  }

  /** Returns the time on a holder's clock after the given number of ticks. */
  public Duration atHolder(int ticks) {
    return atVoter(ticks).multipliedBy(100 - SLOWER).dividedBy(100);
  }
}
