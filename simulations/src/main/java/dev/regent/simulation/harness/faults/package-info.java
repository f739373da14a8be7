/** Injects faults into a lab's hosts, and undoes them. */
@NullMarked
package dev.regent.simulation.harness.faults;

import org.jspecify.annotations.NullMarked;
