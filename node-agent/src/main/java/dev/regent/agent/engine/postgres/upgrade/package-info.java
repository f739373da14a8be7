/** A data node's part in an upgrade to a newer major version of PostgreSQL, with pg_upgrade. */
@NullMarked
package dev.regent.agent.engine.postgres.upgrade;

import org.jspecify.annotations.NullMarked;
