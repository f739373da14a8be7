/** Runs a second PostgreSQL server beside the live one, without disturbing it. */
@NullMarked
package dev.regent.agent.engine.postgres.side;

import org.jspecify.annotations.NullMarked;
