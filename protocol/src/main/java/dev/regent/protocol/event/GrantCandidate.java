package dev.regent.protocol.event;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;

/** What a candidate reported when a grant was decided. */
public record GrantCandidate(NodeId node, WalPosition position, boolean eligible) {}
