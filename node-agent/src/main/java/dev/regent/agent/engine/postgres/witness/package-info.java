/** Sends a primary's WAL to the witness, and fetches it from there for a failover. */
@NullMarked
package dev.regent.agent.engine.postgres.witness;

import org.jspecify.annotations.NullMarked;
