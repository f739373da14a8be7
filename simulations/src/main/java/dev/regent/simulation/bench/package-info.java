/**
 * The command {@code regent bench}, which measures the failover times and the resource use of
 * Regent and of other controllers. See docs/benchmarks.
 */
@NullMarked
package dev.regent.simulation.bench;

import org.jspecify.annotations.NullMarked;
