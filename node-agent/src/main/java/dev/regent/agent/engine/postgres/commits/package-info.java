/**
 * The mechanisms other than the synchronous set that decide whether a commit survives a failover:
 * the commit library, and the settings that let a commit skip its wait for the standby.
 */
@NullMarked
package dev.regent.agent.engine.postgres.commits;

import org.jspecify.annotations.NullMarked;
