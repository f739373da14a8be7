/**
 * The state space of the ledger and its invariants. {@code LedgerSpace} defines what may happen.
 */
@NullMarked
package dev.regent.simulation.search.ledger;

import org.jspecify.annotations.NullMarked;
