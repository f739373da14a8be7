/** Scenes for the rules about zones (Z1 to Z3). */
@NullMarked
package dev.regent.simulation.mutants.scene.zones;

import org.jspecify.annotations.NullMarked;
