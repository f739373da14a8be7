package dev.regent.protocol.state;

import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import java.time.Instant;
import java.util.Optional;

/**
 * A command that is scheduled for a later time.
 *
 * @param operation the revision of the entry that scheduled it
 * @param primary the node that was the primary when it was scheduled
 */
public record Scheduled(Revision operation, Command command, Instant at, Optional<NodeId> primary) {
  /** Returns the command's idempotency key, which keeps a later leader from repeating it. */
  public IdempotencyKey key() {
    return key(operation);
  }

  /** Returns the idempotency key of the command that the given entry scheduled. */
  public static IdempotencyKey key(Revision operation) {
    return new IdempotencyKey(operation.toString(), "");
  }
}
