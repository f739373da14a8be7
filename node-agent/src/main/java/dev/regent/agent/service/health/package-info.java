/**
 * Monitors a data node for problems that an ordinary failover does not handle: full disks, damaged
 * pages, wraparound and failing logins.
 */
@NullMarked
package dev.regent.agent.service.health;

import org.jspecify.annotations.NullMarked;
