/** Scenes for a witness that keeps WAL (N1 to N11), and for the effect of losing each node. */
@NullMarked
package dev.regent.simulation.mutants.scene.witness;

import org.jspecify.annotations.NullMarked;
