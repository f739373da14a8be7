/** Injects faults into those hosts, and undoes them. */
@NullMarked
package dev.regent.simulation.harness.faults;

import org.jspecify.annotations.NullMarked;
