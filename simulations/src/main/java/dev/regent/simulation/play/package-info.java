/** Runs a scenario under Regent's rules, prints its timeline, and shrinks a failing schedule. */
@NullMarked
package dev.regent.simulation.play;

import org.jspecify.annotations.NullMarked;
