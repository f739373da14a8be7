package dev.regent.controller.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L2: which entries a voter accepts, and which it acknowledges again")
class L2AcceptTest {
  private static final Replica REPLICA = Ledgers.voter(Given.B);

  @Test
  @DisplayName("L2: an entry of the promised term with a higher revision is persisted")
  void aHigherRevisionIsStored() {
    Entry entry = Ledgers.entry(Given.revision(3, 18));
    assertThat(Acceptor.accept(REPLICA, entry)).isEqualTo(store(entry));
  }

  @Test
  @DisplayName("L2: a higher term raises the promise")
  void aHigherTermRaisesThePromise() {
    Entry entry = Ledgers.entry(Given.revision(5, 18));
    Replica after = REPLICA.apply(new JournalEvent.EntryAccepted(entry));
    assertThat(after.promised()).isEqualTo(new Term(5));
    assertThat(after.promisedTo()).isEmpty();
  }

  @Test
  @DisplayName("L2: an entry below the promised term is rejected, whatever its index")
  void anEntryBelowThePromiseIsRejected() {
    Replica promised = REPLICA.apply(new JournalEvent.PromiseMade(new Term(4), Given.A));
    assertThat(Acceptor.accept(promised, Ledgers.entry(Given.revision(3, 99))))
        .isEqualTo(new Acceptor.AcceptVerdict.Refuse());
  }

  @Test
  @DisplayName("L2: an entry older than the accepted one is rejected")
  void anOlderRevisionIsRejected() {
    assertThat(Acceptor.accept(REPLICA, Ledgers.entry(Given.revision(3, 16))))
        .isEqualTo(new Acceptor.AcceptVerdict.Refuse());
  }

  @Test
  @DisplayName("L2: an entry with the same revision and content is acknowledged again")
  void theSameEntryIsAckedAgain() {
    assertThat(Acceptor.accept(REPLICA, Ledgers.entry(Given.REVISION)))
        .isEqualTo(new Acceptor.AcceptVerdict.Again());
  }

  @Test
  @DisplayName("L2: the same revision with different content is reported as a bug (trace 8)")
  void twoContentsForOneRevisionAreABug() {
    Entry mine = Ledgers.entry(Given.REVISION);
    Entry other =
        new Entry(
            mine.revision(),
            mine.previous(),
            new LedgerEvent.LeaderElected(Given.W),
            mine.state(),
            mine.at(),
            Optional.empty(),
            Optional.empty());
    assertThat(Acceptor.accept(REPLICA, other))
        .isEqualTo(new Acceptor.AcceptVerdict.Conflict(Given.REVISION));
  }

  private static Acceptor.AcceptVerdict store(Entry entry) {
    return new Acceptor.AcceptVerdict.Store(List.of(new JournalEvent.EntryAccepted(entry)));
  }

  @Test
  @DisplayName("L2: an entry that an older release stored without receipts is acknowledged again")
  void receiptsAreNoConflict() {
    Entry stored = REPLICA.accepted().orElseThrow();

    assertThat(Acceptor.accept(REPLICA, stored.withReceipt(new IdempotencyKey("one", ""))))
        .isEqualTo(new Acceptor.AcceptVerdict.Again());
  }
}
