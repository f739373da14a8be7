/** Runs PgBouncer on a data node, and keeps each of its ports pointed at the right server. */
@NullMarked
package dev.regent.agent.service.pooler;

import org.jspecify.annotations.NullMarked;
