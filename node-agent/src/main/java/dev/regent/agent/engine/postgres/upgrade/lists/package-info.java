/** Handles lists that grow with the database, and so do not fit into the daemon's heap. */
@NullMarked
package dev.regent.agent.engine.postgres.upgrade.lists;

import org.jspecify.annotations.NullMarked;
