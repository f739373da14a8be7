package dev.regent.controller.journal;

import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.serialization.RegentSerializer;
import dev.regent.controller.serialization.WireFormat;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.JournalEvent;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Reads and appends to one voter's copy of the ledger ({@link Replica}) directly in its journal,
 * for a command that runs without the daemon's actors.
 *
 * <p><b>Failure modes.</b> Both operations throw {@link JournalRefused}.
 */
public record StoredReplica(JournalSettings journal, DatabaseName database, NodeId voter) {
  private static final String SNAPSHOT =
      "SELECT sequence_number, snapshot_ser_manifest, snapshot_payload FROM snapshot"
          + " WHERE persistence_id = ? ORDER BY sequence_number DESC LIMIT 1";
  private static final String EVENTS =
      "SELECT sequence_number, event_ser_manifest, event_payload FROM event_journal"
          + " WHERE persistence_id = ? AND sequence_number > ? ORDER BY sequence_number";
  private static final String INSERT =
      "INSERT INTO event_journal (persistence_id, sequence_number, deleted, writer,"
          + " write_timestamp, adapter_manifest, event_payload, event_ser_id, event_ser_manifest)"
          + " VALUES (?, ?, FALSE, ?, ?, '', ?, ?, ?)";

  private record Replayed(Replica replica, long sequence) {}

  /** Reads the replica. This changes nothing, and the daemon may be running. */
  public Replica read() {
    Optional<ConnectionSource> source =
        switch (journal) {
          case JournalSettings.Sqlite(var file) -> SqliteJournal.readingBeside(Path.of(file));
          case JournalSettings.Postgresql server ->
              Optional.of(PostgresqlJournal.open(server).reading());
        };
    if (source.isEmpty()) {
      return Replica.blank(voter);
    }
    try (Connection connection = source.get().open()) {
      return replay(connection).replica();
    } catch (SQLException | WireFormat.Unreadable failed) {
      throw refused("read", failed);
    }
  }

  /**
   * Appends the events that {@code change} derives from the replica, in one durable transaction.
   * The daemon must be stopped.
   */
  public void append(Function<Replica, List<JournalEvent>> change) {
    try (Journal opened = Journal.open(journal);
        Connection connection = opened.writing().open()) {
      connection.setAutoCommit(false);
      Replayed before = replay(connection);
      insert(connection, before.sequence(), change.apply(before.replica()));
      connection.commit();
    } catch (SQLException | WireFormat.Unreadable failed) {
      throw refused("write", failed);
    }
  }

  private Replayed replay(Connection connection) throws SQLException {
    Replayed replayed = snapshot(connection);
    try (PreparedStatement query = connection.prepareStatement(EVENTS)) {
      query.setString(1, Journal.persistenceId(database, voter));
      query.setLong(2, replayed.sequence());
      try (ResultSet row = query.executeQuery()) {
        while (row.next()) {
          replayed =
              new Replayed(replayed.replica().apply((JournalEvent) decode(row)), row.getLong(1));
        }
      }
    }
    return replayed;
  }

  private Replayed snapshot(Connection connection) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(SNAPSHOT)) {
      query.setString(1, Journal.persistenceId(database, voter));
      try (ResultSet row = query.executeQuery()) {
        return row.next()
            ? new Replayed((Replica) decode(row), row.getLong(1))
            : new Replayed(Replica.blank(voter), 0);
      }
    }
  }

  private static Object decode(ResultSet row) throws SQLException {
    return WireFormat.decode(row.getBytes(3), row.getString(2));
  }

  private void insert(Connection connection, long last, List<JournalEvent> events)
      throws SQLException {
    String writer = UUID.randomUUID().toString();
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      for (int i = 0; i < events.size(); i++) {
        insert.setString(1, Journal.persistenceId(database, voter));
        insert.setLong(2, last + 1 + i);
        insert.setString(3, writer);
        insert.setLong(4, Instant.now().toEpochMilli());
        insert.setBytes(5, WireFormat.encode(events.get(i)));
        insert.setInt(6, RegentSerializer.IDENTIFIER);
        insert.setString(7, WireFormat.manifest(events.get(i)));
        insert.executeUpdate();
      }
    }
  }

  private JournalRefused refused(String verb, Exception cause) {
    return new JournalRefused(
        "Could not %s the journal of %s: %s".formatted(verb, database, cause.getMessage()), cause);
  }
}
