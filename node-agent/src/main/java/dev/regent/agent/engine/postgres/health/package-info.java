/** Observing the server, and checking whether a standby could take over. */
@NullMarked
package dev.regent.agent.engine.postgres.health;

import org.jspecify.annotations.NullMarked;
