/**
 * A data node's part in an online upgrade. Beside its live server, each node keeps a copy of the
 * database cluster in the other major version. Logical replication keeps the copy on the primary's
 * node up to date, and the other copies are its physical standbys.
 */
@NullMarked
package dev.regent.agent.engine.postgres.upgrade.online;

import org.jspecify.annotations.NullMarked;
