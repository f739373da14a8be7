/** Scenes for a witness that keeps WAL (N1 to N11). */
@NullMarked
package dev.regent.simulation.mutants.scene.witness;

import org.jspecify.annotations.NullMarked;
