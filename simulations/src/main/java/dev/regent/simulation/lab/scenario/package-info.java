/** Runs the simulator's scenario files on real hosts, and records and tabulates the outcomes. */
@NullMarked
package dev.regent.simulation.lab.scenario;

import org.jspecify.annotations.NullMarked;
