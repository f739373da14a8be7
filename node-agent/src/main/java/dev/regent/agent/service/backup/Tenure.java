package dev.regent.agent.service.backup;

import dev.regent.protocol.TimelineId;

/**
 * An uninterrupted period during which this node's server is the primary.
 *
 * @param sinceNanos when the server was first seen as the primary, on the monotonic clock
 */
record Tenure(TimelineId timeline, long sinceNanos) {}
