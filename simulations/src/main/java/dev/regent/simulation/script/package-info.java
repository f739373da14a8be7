/** Injects faults into the simulated world, either from a script in a test or at random. */
@NullMarked
package dev.regent.simulation.script;

import org.jspecify.annotations.NullMarked;
