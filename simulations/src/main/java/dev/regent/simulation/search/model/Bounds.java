package dev.regent.simulation.search.model;

/** The layer and the limits of a search. */
public sealed interface Bounds permits LedgerBounds, LeaseBounds, KeeperBounds {
  /** Returns the number of states at which the search gives up, which limits memory and time. */
  long mostStates();
}
