/** What the daemon prepares and checks before it starts, and how it refuses to start. */
@NullMarked
package dev.regent.agent.daemon.startup;

import org.jspecify.annotations.NullMarked;
