package dev.regent.controller.journal;

import dev.regent.controller.serialization.WireFormat;
import dev.regent.protocol.Revision;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds ledger entries in a voter's journal, on a connection of its own.
 *
 * <p>Entries are stored in the order of their revisions (L2), so the reader searches by sequence
 * number. It reads one row at a time and starts where the last search ended: the neighbour of the
 * last entry usually costs one row, and any other entry a logarithmic number.
 */
public final class HistoryReader implements History {
  /**
   * The number of attempts for which the search guesses an entry's row with {@link
   * Position#estimate}. After that, it bisects instead.
   */
  private static final int ESTIMATES = 4;

  private static final String NEWEST_ROW =
      "SELECT sequence_number, event_ser_manifest, event_payload FROM event_journal"
          + " WHERE persistence_id = ? AND sequence_number > ? AND sequence_number <= ?"
          + " ORDER BY sequence_number DESC LIMIT 1";

  private final ConnectionSource source;
  private final String persistenceId;
  private @Nullable Connection connection;
  private Optional<Position> lastFound = Optional.empty();

  private record Row(long sequence, Entry entry) {
    Position position() {
      return new Position(sequence, entry.revision());
    }
  }

  private record Position(long sequence, Revision revision) {
    /**
     * Returns the sequence number that {@code wanted} would have if the journal held only ledger
     * entries between it and this position.
     */
    long estimate(Revision wanted) {
      return sequence + wanted.index() - revision.index();
    }
  }

  /** Connects when the first entry is asked for. */
  public HistoryReader(Journal journal, String persistenceId) {
    this.source = journal.reading();
    this.persistenceId = persistenceId;
  }

  @Override
  public Optional<Entry> find(Revision revision) {
    try {
      if (connection == null) {
        connection = source.open();
      }
      try (PreparedStatement query = connection.prepareStatement(NEWEST_ROW)) {
        Optional<Row> found = search(query, revision);
        lastFound = found.map(Row::position);
        return found.map(Row::entry);
      }
    } catch (SQLException e) {
      throw unreadable(e);
    }
  }

  /**
   * Searches for an entry. The loop keeps this invariant: if the journal has the entry, its
   * sequence number is above {@code low} and at most {@code high}.
   */
  private Optional<Row> search(PreparedStatement query, Revision wanted) throws SQLException {
    long low = 0;
    long high = Long.MAX_VALUE;
    long guess = lastFound.map(last -> last.estimate(wanted)).orElse(high);
    for (int attempt = 1; low < high; attempt++) {
      long probe = Math.clamp(guess, low + 1, high);
      Optional<Row> row = newestEntry(query, low, probe);
      int order = row.map(one -> one.entry().revision().compareTo(wanted)).orElse(-1);
      if (order == 0) {
        return row;
      }
      if (order < 0) {
        low = probe;
      } else {
        high = row.orElseThrow().sequence() - 1;
      }
      if (row.isPresent() && attempt < ESTIMATES) {
        guess = row.get().position().estimate(wanted);
      } else {
        guess = high == Long.MAX_VALUE ? high : low + (high - low + 1) / 2;
      }
    }
    return Optional.empty();
  }

  /** The newest entry in the range. The journal also holds other events, such as promises. */
  private Optional<Row> newestEntry(PreparedStatement query, long above, long atMost)
      throws SQLException {
    query.setString(1, persistenceId);
    query.setLong(2, above);
    for (long limit = atMost; limit > above; ) {
      query.setLong(3, limit);
      try (ResultSet row = query.executeQuery()) {
        if (!row.next()) {
          break;
        }
        long sequence = row.getLong(1);
        Object event = WireFormat.decode(row.getBytes(3), row.getString(2));
        if (event instanceof JournalEvent.EntryAccepted(var entry)) {
          return Optional.of(new Row(sequence, entry));
        }
        limit = sequence - 1;
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      throw unreadable(e);
    }
  }

  private JournalRefused unreadable(SQLException e) {
    return new JournalRefused(
        "Could not read the history of %s: %s".formatted(persistenceId, e.getMessage()), e);
  }
}
