package dev.regent.protocol.state;

import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import java.time.Instant;
import java.util.Optional;

/**
 * A command that waits for its time.
 *
 * @param operation the entry that scheduled it
 * @param primary who was the primary then
 */
public record Scheduled(Revision operation, Command command, Instant at, Optional<NodeId> primary) {
  /** Under this key it is carried out, so that no later leader does it again. */
  public IdempotencyKey key() {
    return key(operation);
  }

  /** The key of what that entry scheduled. */
  public static IdempotencyKey key(Revision operation) {
    return new IdempotencyKey(operation.toString(), "");
  }
}
