package dev.regent.protocol.event;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;

/**
 * A writable PostgreSQL server that was running before the cluster was formed, and must keep
 * running.
 */
public record RunningPrimary(NodeId node, SystemId systemId) {}
