/**
 * A data node's part in an online upgrade. Beside its live server, each node keeps a copy of the
 * other major version, which logical replication keeps up to date.
 */
@NullMarked
package dev.regent.agent.engine.postgres.upgrade.online;

import org.jspecify.annotations.NullMarked;
