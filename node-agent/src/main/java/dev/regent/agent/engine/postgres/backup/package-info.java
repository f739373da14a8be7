/**
 * Runs pgBackRest and reads what its repository holds. Nothing here decides when a backup is taken.
 */
@NullMarked
package dev.regent.agent.engine.postgres.backup;

import org.jspecify.annotations.NullMarked;
