package dev.regent.controller.voter;

import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import java.util.Optional;

/**
 * Sends a proposed event to the voters (L3). The classes that make decisions all use this one, so
 * that they do not depend on each other.
 */
final class Proposals {
  private Proposals() {}

  /**
   * Persists the event locally while sending it to all others. A majority of acknowledgments
   * commits it.
   */
  static void propose(Turn turn, LedgerEvent event) {
    propose(turn, event, Optional.empty());
  }

  /** Proposes the event together with a receipt for the idempotency key of its command. */
  static void propose(Turn turn, LedgerEvent event, Optional<IdempotencyKey> key) {
    Leadership.Leading leading = (Leadership.Leading) turn.leadership();
    Entry plain = Ballot.propose(leading.committed(), leading.term(), event, turn.wall());
    Entry entry = key.map(plain::withReceipt).orElse(plain);
    turn.become(leading.proposing(Ballot.track(leading.committed(), entry, turn.now())));
    Message.Accept accept = SettingsDelivery.proposal(turn, leading.committed(), entry);
    turn.setup().audience().forEach(node -> turn.sendEarly(node, accept));
    turn.persist(new JournalEvent.EntryAccepted(entry));
    if (event instanceof LedgerEvent.PrimaryRevoked) {
      turn.reached(Milestone.SUSPECTED, entry.revision());
    }
    turn.send(
        turn.setup().self(), new Message.Accepted(entry.revision(), turn.replica().signature()));
  }
}
