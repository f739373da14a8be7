package dev.regent.protocol.message;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.text.Limit;

/** The answer to an operator's command. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "result")
@JsonSubTypes({
  @JsonSubTypes.Type(value = CommandResult.Accepted.class, name = "accepted"),
  @JsonSubTypes.Type(value = CommandResult.Refused.class, name = "refused"),
  @JsonSubTypes.Type(value = CommandResult.Possible.class, name = "possible")
})
public sealed interface CommandResult {
  /** Committed at this revision; its progress is in status and history. */
  record Accepted(Revision revision) implements CommandResult {}

  /**
   * Nothing was changed.
   *
   * @param kind decides the HTTP status
   * @param message what was wrong, what was expected, what to do
   */
  record Refused(Kind kind, @Limit(bytes = 8 * Limit.MESSAGE_BYTES) String message)
      implements CommandResult {}

  /** It was only tried: nothing stands in the way, and this is what would be committed. */
  record Possible(LedgerEvent event) implements CommandResult {}

  /** What kind of refusal. */
  enum Kind {
    /** The request itself is wrong: 400. */
    INVALID,
    /** Unknown database or node: 404. */
    UNKNOWN,
    /** The database is not in a state for it: 409. */
    CONFLICT,
    /** The target is not fit: lagging, unreachable, unsafe: 412. */
    UNFIT,
    /** No majority, or no leader known: 503. */
    NO_QUORUM,
    /** Its key came with another command before: 422. */
    KEY_USED
  }
}
