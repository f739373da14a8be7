/**
 * Runs PgBouncer on a data node or on an application's own machine, and keeps each of its ports
 * pointed at the right server.
 */
@NullMarked
package dev.regent.agent.service.pooler;

import org.jspecify.annotations.NullMarked;
