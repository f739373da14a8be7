/** Scenes for the mutants of the guard's renewals and the keepers (G1 to G9). */
@NullMarked
package dev.regent.simulation.mutants.scene.keeper;

import org.jspecify.annotations.NullMarked;
