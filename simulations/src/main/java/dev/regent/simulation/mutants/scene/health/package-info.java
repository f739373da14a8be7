/** Scenes for the outages that a failover cannot cure (F2 to F7, Q1 to Q11). */
@NullMarked
package dev.regent.simulation.mutants.scene.health;

import org.jspecify.annotations.NullMarked;
