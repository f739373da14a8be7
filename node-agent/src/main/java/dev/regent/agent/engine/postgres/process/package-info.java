/** PostgreSQL's processes: running its tools, finding the server and noticing its exit. */
@NullMarked
package dev.regent.agent.engine.postgres.process;

import org.jspecify.annotations.NullMarked;
