/**
 * Checks that a cluster regains a primary while its network stays broken, for every broken link,
 * leader and primary (invariant I9).
 */
@NullMarked
package dev.regent.simulation.liveness;

import org.jspecify.annotations.NullMarked;
