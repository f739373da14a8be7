/**
 * Restoring a backup into a copy beside the data directory, and replacing the data directory with
 * that copy.
 */
@NullMarked
package dev.regent.agent.engine.postgres.restore;

import org.jspecify.annotations.NullMarked;
