/**
 * Runs a scenario under Regent's rules, prints its timeline, and reduces a failing scenario to the
 * steps that make it fail.
 */
@NullMarked
package dev.regent.simulation.play;

import org.jspecify.annotations.NullMarked;
