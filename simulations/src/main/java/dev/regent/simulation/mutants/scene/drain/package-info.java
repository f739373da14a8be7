/**
 * Scripted simulations in which nodes and zones are drained (Z6), or in which a switchover keeps
 * the primary in its zone (Z5).
 */
@NullMarked
package dev.regent.simulation.mutants.scene.drain;

import org.jspecify.annotations.NullMarked;
