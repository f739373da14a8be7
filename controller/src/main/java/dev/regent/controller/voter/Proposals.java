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
 * How an event gets on its way to a majority (L3). Below all that decide what comes next, so that
 * none of them needs another.
 */
final class Proposals {
  private Proposals() {}

  /** Persists at home and sends to all others at the same time; commits on a majority of acks. */
  static void propose(Turn turn, LedgerEvent event) {
    propose(turn, event, Optional.empty());
  }

  /** The same, with a receipt for the key of the command that it comes from. */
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
