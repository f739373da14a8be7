/**
 * Checks the results of a test in which concurrent clients append values to lists and read them,
 * like Jepsen's list-append test. One order of appends must explain what all clients saw.
 *
 * <p>{@link dev.regent.simulation.history.HistoryCheck} is a pure function.
 */
@NullMarked
package dev.regent.simulation.history;

import org.jspecify.annotations.NullMarked;
