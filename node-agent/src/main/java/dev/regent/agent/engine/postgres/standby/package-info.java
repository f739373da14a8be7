/** Becoming and remaining a standby: following, rewinding and reinitializing. */
@NullMarked
package dev.regent.agent.engine.postgres.standby;

import org.jspecify.annotations.NullMarked;
