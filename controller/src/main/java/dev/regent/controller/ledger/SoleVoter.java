package dev.regent.controller.ledger;

import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.StateChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the journal events with which one node becomes the only voter after a disaster (L9). A
 * command writes them while the daemon is stopped, so no majority decides them.
 */
public final class SoleVoter {
  /**
   * How many terms are skipped. The lost voters may have held elections that the survivor missed.
   * An agent obeys no Instruction with a lower revision than the last one that it obeyed (L5), so
   * the new term must be above the terms of those elections.
   */
  private static final long SKIPPED_TERMS = 1000;

  private SoleVoter() {}

  /**
   * Returns the events that make this replica the only voter, under a new formation ID. The replica
   * must already have a ledger.
   */
  public static List<JournalEvent> of(
      Replica replica, LedgerEvent.ClusterRecovered event, Instant wall) {
    Entry before = replica.accepted().orElseThrow();
    Revision revision =
        before.revision().nextIn(new Term(replica.promised().number() + SKIPPED_TERMS));
    Entry entry =
        new Entry(
            revision,
            before.revision(),
            event,
            StateChange.apply(before.state(), revision, event),
            wall,
            Optional.empty(),
            Optional.empty());
    return List.of(new JournalEvent.EntryAccepted(entry), new JournalEvent.Admitted());
  }

  /**
   * Returns the events of a new journal: the first ledger entry of a cluster with one voter,
   * followed by an entry for each of {@code events}.
   */
  public static List<JournalEvent> founding(Entry genesis, List<LedgerEvent> events, Instant wall) {
    List<JournalEvent> journal = new ArrayList<>();
    journal.add(
        new JournalEvent.Created(genesis.state().voters().voters().getFirst().incarnation()));
    Entry entry = genesis;
    journal.add(new JournalEvent.EntryAccepted(entry));
    for (LedgerEvent event : events) {
      entry = Ballot.propose(entry, Term.ZERO, event, wall);
      journal.add(new JournalEvent.EntryAccepted(entry));
    }
    journal.add(new JournalEvent.Admitted());
    return List.copyOf(journal);
  }
}
