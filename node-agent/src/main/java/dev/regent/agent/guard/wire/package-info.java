/**
 * The protocol on the Unix socket between the daemon and the guard. Each frame has a length and a
 * body.
 */
@NullMarked
package dev.regent.agent.guard.wire;

import org.jspecify.annotations.NullMarked;
