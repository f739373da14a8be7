/**
 * Injects faults into one benchmarked system, such as Regent or Patroni, and measures their effect
 * from outside with clients that write rows.
 */
@NullMarked
package dev.regent.simulation.bench.run;

import org.jspecify.annotations.NullMarked;
