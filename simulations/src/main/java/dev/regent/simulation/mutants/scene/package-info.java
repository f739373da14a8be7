/**
 * Scripted scenes for the mutants that random faults rarely reveal. Each scene passes on the real
 * code and fails on the mutants that name it. The sub-packages follow the files in {@code
 * resources/mutants}.
 */
@NullMarked
package dev.regent.simulation.mutants.scene;

import org.jspecify.annotations.NullMarked;
