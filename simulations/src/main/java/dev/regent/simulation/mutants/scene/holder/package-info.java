/** Scenes for the mutants of the lease holder. */
@NullMarked
package dev.regent.simulation.mutants.scene.holder;

import org.jspecify.annotations.NullMarked;
