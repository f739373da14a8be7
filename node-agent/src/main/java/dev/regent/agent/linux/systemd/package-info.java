/**
 * The daemon's integration with systemd: logging to the journal, waiting for mounts, and starting
 * the guard in its own scope.
 */
@NullMarked
package dev.regent.agent.linux.systemd;

import org.jspecify.annotations.NullMarked;
