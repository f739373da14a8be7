/** Runs PostgreSQL's binaries in a Docker or Podman container, from a daemon on the host. */
@NullMarked
package dev.regent.agent.engine.container;

import org.jspecify.annotations.NullMarked;
