/** Scenes for a witness that keeps WAL (N1 to N11), and for what each loss costs. */
@NullMarked
package dev.regent.simulation.mutants.scene.witness;

import org.jspecify.annotations.NullMarked;
