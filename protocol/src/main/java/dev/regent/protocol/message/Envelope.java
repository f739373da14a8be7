package dev.regent.protocol.message;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.NodeId;
import java.util.Optional;

/**
 * A message together with its sender and its receiver.
 *
 * @param formation identifies the sender's ledger, once it has one. A receiver with another {@link
 *     FormationId} refuses the message (L6).
 */
public record Envelope(
    DatabaseName database,
    Optional<FormationId> formation,
    NodeId from,
    NodeId to,
    Message message) {}
