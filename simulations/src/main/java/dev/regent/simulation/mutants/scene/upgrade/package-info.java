/** Scenes for the rules of major upgrades, U1 to U9. */
@NullMarked
package dev.regent.simulation.mutants.scene.upgrade;

import org.jspecify.annotations.NullMarked;
