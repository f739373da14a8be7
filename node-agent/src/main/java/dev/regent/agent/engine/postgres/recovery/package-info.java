/** Starting the server in recovery, and controlling WAL replay and synchronous replication. */
@NullMarked
package dev.regent.agent.engine.postgres.recovery;

import org.jspecify.annotations.NullMarked;
