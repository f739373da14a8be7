/** Becoming the primary by initialization or promotion, and stopping for a switchover. */
@NullMarked
package dev.regent.agent.engine.postgres.primary;

import org.jspecify.annotations.NullMarked;
