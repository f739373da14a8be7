/** Scenes with a fault inside a step that takes long on a large database. */
@NullMarked
package dev.regent.simulation.mutants.scene.slow;

import org.jspecify.annotations.NullMarked;
