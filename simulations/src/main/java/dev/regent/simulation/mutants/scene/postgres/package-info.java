/** Scenes for the mutants of the handling of PostgreSQL. */
@NullMarked
package dev.regent.simulation.mutants.scene.postgres;

import org.jspecify.annotations.NullMarked;
