/** Scenes for the mutants of the guard. */
@NullMarked
package dev.regent.simulation.mutants.scene.guard;

import org.jspecify.annotations.NullMarked;
