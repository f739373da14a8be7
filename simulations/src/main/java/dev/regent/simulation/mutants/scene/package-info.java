/**
 * Scripted scenes for the mutants that random faults rarely reveal. Each scene passes on the real
 * code and fails on the mutants that name it. The sub-packages follow the files in {@code
 * resources/mutants}.
 *
 * <p>A scene's comment begins with the rules that it tests; see docs/rules.md. Traces such as T7
 * are listed in docs/internals/safety.md. S is the synchronous set, and k is the number of its
 * members that must confirm each commit. In most scenes, a is the first primary, b is its standby
 * and w is the witness.
 */
@NullMarked
package dev.regent.simulation.mutants.scene;

import org.jspecify.annotations.NullMarked;
