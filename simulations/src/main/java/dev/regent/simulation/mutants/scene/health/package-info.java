/**
 * Scenes about full disks and about the health of the data, such as damaged pages (F2 to F9, Q1 to
 * Q12). A failover alone does not fix these problems.
 */
@NullMarked
package dev.regent.simulation.mutants.scene.health;

import org.jspecify.annotations.NullMarked;
