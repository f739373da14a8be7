package dev.regent.simulation.search.model;

import dev.regent.config.settings.timing.LeaseTimings;

/**
 * How far one voter and its keeper are searched, against holders that ask for anything at any time.
 *
 * @param plot the entries that the voter accepts meanwhile
 * @param ticks how many steps of half a TTL the clock makes
 * @param faults how many restarts of the daemon and reboots there are together
 */
public record KeeperBounds(GrantSequence plot, int ticks, int faults, long mostStates)
    implements Bounds {
  public LeaseTimings timings() {
    return new LeaseBounds(plot, 2, ticks, 0, 0, LeaseBounds.SLOWER, mostStates).timings();
  }
}
