/**
 * Tools that test Regent: a deterministic simulator, and a harness for clusters of real processes.
 *
 * <p>The simulator runs in virtual time. Start at the package {@code world}; the package {@code
 * command} implements {@code regent simulate}. The harness is in {@code harness}, and the packages
 * {@code demo}, {@code drill}, {@code lab} and {@code bench} use it. The simulator never depends on
 * the harness.
 */
@NullMarked
package dev.regent.simulation;

import org.jspecify.annotations.NullMarked;
