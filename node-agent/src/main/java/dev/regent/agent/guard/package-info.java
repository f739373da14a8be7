/**
 * The guard, a small process that runs separately from the daemon. It holds the session, the token
 * and the deadline, and it starts and promotes PostgreSQL. At the deadline it kills the server,
 * whatever has happened to the daemon (H3).
 */
@NullMarked
package dev.regent.agent.guard;

import org.jspecify.annotations.NullMarked;
