package dev.regent.protocol.notify;

import dev.regent.protocol.text.Limit;

/** A message without its text, as the ledger records it. */
public record Notice(Kind kind, @Limit(bytes = Limit.CODE_BYTES) String subject, Problem problem) {
  /** What has happened. */
  public enum Kind {
    BEGAN,
    /** A problem has begun again and again. It counts as lasting until it stays away. */
    FLAPPING,
    ENDED,
    PROMOTED,
    TEST
  }
}
