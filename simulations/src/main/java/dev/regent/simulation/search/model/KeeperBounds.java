package dev.regent.simulation.search.model;

import dev.regent.config.settings.timing.LeaseTimings;

/**
 * The bounds for searching one voter and its keeper. A lease request for any token in {@code plot}
 * may arrive at any time.
 *
 * @param plot the ledger entries that the voter accepts during the search
 * @param ticks the number of clock ticks, each of which is half a TTL
 * @param faults the total number of daemon restarts and reboots
 */
public record KeeperBounds(GrantSequence plot, int ticks, int faults, long mostStates)
    implements Bounds {
  public LeaseTimings timings() {
    return new LeaseBounds(plot, 2, ticks, 0, 0, LeaseBounds.SLOWER, mostStates).timings();
  }
}
