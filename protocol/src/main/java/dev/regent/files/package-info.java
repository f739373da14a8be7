/**
 * Atomic and durable writes of Regent's own files. The package is in the protocol module because
 * the controller and the guard's process both need it. Files that PostgreSQL's user controls are
 * written by the agent's {@code PostgresFiles} instead.
 */
@NullMarked
package dev.regent.files;

import org.jspecify.annotations.NullMarked;
