package dev.regent.controller.role.choice;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;

/** The leader's next action for its database. There is only one at a time (R4). */
public sealed interface RoleDecision {
  /** Propose this event, and act on it only after it is committed (L5). */
  record Propose(LedgerEvent event) implements RoleDecision {}

  /**
   * Ask all candidates to disconnect their WAL receivers and report their positions (S2), now that
   * the old holder's lease has ended.
   */
  record AskReports() implements RoleDecision {}

  /** Transfer the leadership to another voter (R7). */
  record HandOver(NodeId to) implements RoleDecision {}

  /** Take no action for now. */
  record Hold(Reason reason) implements RoleDecision {}
}
