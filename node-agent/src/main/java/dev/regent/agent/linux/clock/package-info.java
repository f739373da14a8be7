/** The monotonic clock that a node uses for leases and timeouts (V5). */
@NullMarked
package dev.regent.agent.linux.clock;

import org.jspecify.annotations.NullMarked;
