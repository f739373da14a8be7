package dev.regent.protocol.notify;

import dev.regent.protocol.text.Limit;

/** A notification without its text, as the ledger records it. */
public record Notice(Kind kind, @Limit(bytes = Limit.CODE_BYTES) String subject, Problem problem) {
  /** What has happened. */
  public enum Kind {
    BEGAN,
    /**
     * A problem has begun several times within a short period. It counts as one ongoing problem
     * until it has been absent for a while.
     */
    FLAPPING,
    ENDED,
    PROMOTED,
    TEST
  }
}
