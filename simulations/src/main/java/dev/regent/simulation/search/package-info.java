/**
 * Explores every order of events, within bounds, on the real decision code of the ledger and the
 * lease. Start at {@link dev.regent.simulation.search.Search}.
 */
@NullMarked
package dev.regent.simulation.search;

import org.jspecify.annotations.NullMarked;
