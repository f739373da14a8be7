/** Watches a data node for the outages that a failover cannot cure. */
@NullMarked
package dev.regent.agent.service.health;

import org.jspecify.annotations.NullMarked;
