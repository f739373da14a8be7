/**
 * Checks the history of a list-append workload, as Jepsen does: one order of appends must explain
 * what all concurrent clients saw.
 *
 * <p>{@link dev.regent.simulation.history.HistoryCheck} is a pure function.
 */
@NullMarked
package dev.regent.simulation.history;

import org.jspecify.annotations.NullMarked;
