/** Monitoring WAL archiving, and keeping the archive complete when the primary changes. */
@NullMarked
package dev.regent.agent.engine.postgres.archive;

import org.jspecify.annotations.NullMarked;
