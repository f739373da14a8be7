/** Scenes for the rules of a restore (B2 to B5). */
@NullMarked
package dev.regent.simulation.mutants.scene.restore;

import org.jspecify.annotations.NullMarked;
