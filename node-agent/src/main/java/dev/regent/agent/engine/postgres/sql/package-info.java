/** SQL sessions with deadlines, and the definitions of Regent's roles. */
@NullMarked
package dev.regent.agent.engine.postgres.sql;

import org.jspecify.annotations.NullMarked;
