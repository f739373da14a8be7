/** Runs one fault against one system, with probes that observe it from outside. */
@NullMarked
package dev.regent.simulation.bench.run;

import org.jspecify.annotations.NullMarked;
