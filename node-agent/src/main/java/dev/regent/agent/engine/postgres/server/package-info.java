/** What all jobs on one server share: its data directory, configuration files and sessions. */
@NullMarked
package dev.regent.agent.engine.postgres.server;

import org.jspecify.annotations.NullMarked;
