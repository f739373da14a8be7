package dev.regent.simulation.search.model;

/**
 * The limits that keep a search finite. Their type selects what is searched: the ledger, the lease,
 * or a voter with its keeper.
 */
public sealed interface Bounds permits LedgerBounds, LeaseBounds, KeeperBounds {
  /** Returns the number of states at which the search gives up, which limits memory and time. */
  long mostStates();
}
