/** Scenes for the mutants of cluster formation, membership and leader election. */
@NullMarked
package dev.regent.simulation.mutants.scene.voters;

import org.jspecify.annotations.NullMarked;
