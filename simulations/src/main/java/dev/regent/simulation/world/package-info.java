/**
 * A whole cluster in virtual time, with the real decision code on every node.
 *
 * <p>It runs on one thread, and the same seed and script always produce the same events.
 */
@NullMarked
package dev.regent.simulation.world;

import org.jspecify.annotations.NullMarked;
