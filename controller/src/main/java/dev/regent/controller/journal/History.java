package dev.regent.controller.journal;

import dev.regent.protocol.Revision;
import dev.regent.protocol.journal.Entry;
import java.util.Optional;

/**
 * The ledger entries that a node has stored, opened for reading by one thread.
 *
 * <p>Every entry carries the whole state, including all PostgreSQL settings and {@code pg_hba.conf}
 * rules, so callers look at one entry at a time and do not collect them.
 */
public interface History extends AutoCloseable {
  /**
   * Reads one entry, blocking the caller.
   *
   * @return empty if this node never stored the entry, for example because it was down
   * @throws JournalRefused if the journal cannot be read
   */
  Optional<Entry> find(Revision revision);

  @Override
  void close();
}
