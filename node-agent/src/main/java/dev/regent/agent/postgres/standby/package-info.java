/** Becoming and remaining a standby: following, rewinding and reinitializing. */
@NullMarked
package dev.regent.agent.postgres.standby;

import org.jspecify.annotations.NullMarked;
