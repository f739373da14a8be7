/**
 * The engine for PostgreSQL 13 to 19. It implements the rules of docs/internals/postgres.md.
 *
 * <p>Start at {@link dev.regent.agent.engine.postgres.PostgresEngine}, which receives each job.
 * {@code ServerContext} holds what the jobs share. A job that fails throws {@code JobFailed}, which
 * the engine turns into a {@link dev.regent.agent.engine.JobResult.Failed}.
 */
@NullMarked
package dev.regent.agent.engine.postgres;

import org.jspecify.annotations.NullMarked;
