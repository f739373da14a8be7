package dev.regent.controller.journal;

/**
 * Thrown when the journal cannot be used, in which case it has not been changed. The message tells
 * the operator which journal it is, what is wrong with it, and what to do.
 */
public final class JournalRefused extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  JournalRefused(String message) {
    super(message);
  }

  JournalRefused(String message, Throwable cause) {
    super(message, cause);
  }
}
