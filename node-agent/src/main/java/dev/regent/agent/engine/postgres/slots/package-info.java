/** Replication slots: Regent's own, and those of users, which follow the primary. */
@NullMarked
package dev.regent.agent.engine.postgres.slots;

import org.jspecify.annotations.NullMarked;
