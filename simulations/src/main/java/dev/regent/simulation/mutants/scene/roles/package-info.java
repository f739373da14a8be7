/** Scenes for the mutants of role changes: failover, switchover and pause. */
@NullMarked
package dev.regent.simulation.mutants.scene.roles;

import org.jspecify.annotations.NullMarked;
