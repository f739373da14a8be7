/** The pure rule that tells commits that are held up from those of a busy server. */
@NullMarked
package dev.regent.agent.engine.postgres.health.core;

import org.jspecify.annotations.NullMarked;
