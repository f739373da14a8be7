/** The pure logic that distinguishes stalled commits from those of a busy server. */
@NullMarked
package dev.regent.agent.engine.postgres.health.core;

import org.jspecify.annotations.NullMarked;
