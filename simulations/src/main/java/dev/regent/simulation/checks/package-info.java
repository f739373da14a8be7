/**
 * The checks of the invariants and rules in docs/internals/safety.md. The simulator runs them as
 * its events occur.
 */
@NullMarked
package dev.regent.simulation.checks;

import org.jspecify.annotations.NullMarked;
