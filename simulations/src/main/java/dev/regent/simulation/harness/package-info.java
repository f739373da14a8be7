/**
 * Starts clusters of real processes, injects faults and observes them. The demo, the drills, the
 * lab, the benchmarks and the tests all use it.
 *
 * <p>Each sub-package depends only on those before it: {@code os}, {@code postgres}, {@code
 * probes}, {@code load}, {@code control}, {@code cluster}, {@code hosts}, {@code faults}.
 */
@NullMarked
package dev.regent.simulation.harness;

import org.jspecify.annotations.NullMarked;
