/** Scenes for the mutants of lease grants. */
@NullMarked
package dev.regent.simulation.mutants.scene.lease;

import org.jspecify.annotations.NullMarked;
