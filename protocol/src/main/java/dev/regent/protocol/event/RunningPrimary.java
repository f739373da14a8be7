package dev.regent.protocol.event;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;

/** A writable PostgreSQL server that ran before the formation, and is to keep running. */
public record RunningPrimary(NodeId node, SystemId systemId) {}
