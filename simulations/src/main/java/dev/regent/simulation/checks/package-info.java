/**
 * The invariants of docs/internals/safety.md, one class each. The simulator checks them after every
 * event.
 */
@NullMarked
package dev.regent.simulation.checks;

import org.jspecify.annotations.NullMarked;
