package dev.regent.agent.service.backup;

import dev.regent.protocol.TimelineId;

/**
 * An unbroken time during which this node's server is the primary.
 *
 * @param sinceNanos when it was first seen, on the monotonic clock
 */
record Tenure(TimelineId timeline, long sinceNanos) {}
