/** A container of Docker or Podman that has the server's programs, seen from its machine. */
@NullMarked
package dev.regent.agent.container;

import org.jspecify.annotations.NullMarked;
