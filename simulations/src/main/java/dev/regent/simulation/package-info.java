/**
 * Tools that test Regent: a deterministic simulator, and a harness for clusters of real processes.
 *
 * <p>The simulator runs in virtual time. Start at {@code world}; {@code command} is {@code regent
 * simulate}. The harness is in {@code harness}, and {@code demo}, {@code drill}, {@code lab} and
 * {@code bench} run on it. The simulator never depends on the harness.
 */
@NullMarked
package dev.regent.simulation;

import org.jspecify.annotations.NullMarked;
