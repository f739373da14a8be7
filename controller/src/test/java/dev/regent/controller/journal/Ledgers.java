package dev.regent.controller.journal;

import dev.regent.controller.serialization.RegentSerializer;
import dev.regent.controller.serialization.Specimens;
import dev.regent.controller.serialization.WireFormat;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Writes events directly into a journal's tables, in batches and in the plug-in's format. */
public final class Ledgers {
  private static final String INSERT =
      "INSERT INTO event_journal (persistence_id, sequence_number, deleted, writer,"
          + " write_timestamp, adapter_manifest, event_payload, event_ser_id, event_ser_manifest)"
          + " VALUES (?, ?, ?, 'test', 0, '', ?, ?, ?)";

  private Ledgers() {}

  /** Returns an entry at (term, index) that follows {@code previous}. */
  public static Entry entry(long term, long index, Revision previous) {
    Entry like = Specimens.one(Entry.class);
    return new Entry(
        new Revision(new Term(term), index),
        previous,
        like.event(),
        like.state(),
        like.at(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the length of the chain of entries that ends with {@code newest}. */
  public static int length(Journal journal, String id, Revision newest) {
    int length = 0;
    try (History history = new HistoryReader(journal, id)) {
      for (Optional<Entry> entry = history.find(newest);
          entry.isPresent();
          entry = history.find(entry.get().previous())) {
        length++;
      }
    }
    return length;
  }

  /** Stores them from sequence number 1 on. */
  public static void store(Connection connection, String id, List<JournalEvent> events)
      throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      long sequence = 1;
      for (JournalEvent event : events) {
        insert.setString(1, id);
        insert.setLong(2, sequence);
        insert.setBoolean(3, false);
        insert.setBytes(4, WireFormat.encode(event));
        insert.setInt(5, RegentSerializer.IDENTIFIER);
        insert.setString(6, WireFormat.manifest(event));
        insert.addBatch();
        sequence++;
      }
      insert.executeBatch();
      connection.commit();
    }
  }
}
