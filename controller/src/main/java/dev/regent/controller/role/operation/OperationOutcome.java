package dev.regent.controller.role.operation;

import dev.regent.protocol.journal.Entry;

/** The outcome so far of the operation that a ledger entry started. */
public sealed interface OperationOutcome {
  /** The work continues, and is in this stage. */
  record Running(String stage) implements OperationOutcome {}

  /** The ledger records that the work has had its effect. */
  record Done() implements OperationOutcome {}

  /** The work has ended without its effect. */
  record Failed(String why) implements OperationOutcome {}

  /**
   * Returns the outcome, as of the entry {@code now}, of the operation that {@code begun} started.
   * As {@code now}, the caller passes {@code begun} itself and then each later entry in turn. The
   * first outcome that is not {@link Running} is final.
   */
  static OperationOutcome of(Entry begun, Entry now) {
    return new OutcomeRules(begun, now).judge();
  }
}
