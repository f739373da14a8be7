/**
 * Scenes about full disks and data health, whose outages a failover cannot cure (F2 to F9, Q1 to
 * Q12).
 */
@NullMarked
package dev.regent.simulation.mutants.scene.health;

import org.jspecify.annotations.NullMarked;
