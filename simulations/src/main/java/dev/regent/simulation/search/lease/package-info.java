/** The state space of the lease and its invariants. {@code LeaseSpace} defines what may happen. */
@NullMarked
package dev.regent.simulation.search.lease;

import org.jspecify.annotations.NullMarked;
