/** The plan and the results of the benchmark on a large database under full load. */
@NullMarked
package dev.regent.simulation.bench.loaded;

import org.jspecify.annotations.NullMarked;
