package dev.regent.controller.role.operation;

import dev.regent.protocol.journal.Entry;

/** What has become of the work that a ledger entry began. */
public sealed interface OperationOutcome {
  /** The work continues, and is in this stage. */
  record Running(String stage) implements OperationOutcome {}

  /** The ledger records that the work has had its effect. */
  record Done() implements OperationOutcome {}

  /** The work has ended without its effect. */
  record Failed(String why) implements OperationOutcome {}

  /**
   * Judges one entry. The caller passes {@code begun} itself and then each later entry in turn, and
   * the first outcome that is not {@link Running} is final.
   */
  static OperationOutcome of(Entry begun, Entry now) {
    return new OutcomeRules(begun, now).judge();
  }
}
