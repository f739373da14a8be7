/**
 * Drills inject one real fault at a time into a running cluster and judge the outcome by what
 * clients saw.
 *
 * <p>docs/drill.md defines the measurements. Start at {@link dev.regent.simulation.drill.Drill};
 * the faults are in {@code fault}.
 */
@NullMarked
package dev.regent.simulation.drill;

import org.jspecify.annotations.NullMarked;
