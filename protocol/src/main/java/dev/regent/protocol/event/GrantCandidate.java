package dev.regent.protocol.event;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;

/**
 * The WAL position that a candidate reported when a new primary was chosen, and whether the
 * candidate was eligible.
 */
public record GrantCandidate(NodeId node, WalPosition position, boolean eligible) {}
