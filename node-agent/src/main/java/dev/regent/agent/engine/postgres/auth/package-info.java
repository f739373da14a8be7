/** Who may log in to the running server: client access, rule changes and Regent's roles. */
@NullMarked
package dev.regent.agent.engine.postgres.auth;

import org.jspecify.annotations.NullMarked;
