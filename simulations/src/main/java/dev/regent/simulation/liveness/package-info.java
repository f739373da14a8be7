/**
 * Checks that a cluster regains a primary while its network stays broken, for every combination of
 * a broken link, a leader and a primary (invariant I9).
 */
@NullMarked
package dev.regent.simulation.liveness;

import org.jspecify.annotations.NullMarked;
