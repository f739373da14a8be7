package dev.regent.simulation.search.model;

/** How far to search, and in which layer. */
public sealed interface Bounds permits LedgerBounds, LeaseBounds, KeeperBounds {
  /** The number of states after which the search gives up; a bound of memory and patience. */
  long mostStates();
}
