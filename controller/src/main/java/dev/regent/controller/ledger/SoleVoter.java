package dev.regent.controller.ledger;

import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.StateChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Builds the entry with which one survivor continues the ledger after a majority of the voters is
 * permanently lost (L9). It is the only entry that no majority decides.
 */
public final class SoleVoter {
  /**
   * How many terms are skipped. The lost voters may have held elections that the survivor missed,
   * and their agents obey only a higher revision than their last one (L5).
   */
  private static final long SKIPPED_TERMS = 1000;

  private SoleVoter() {}

  /** Returns the events that make this formed replica the only voter of a new formation. */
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
}
