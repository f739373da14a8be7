package dev.regent.controller.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.JournalSettings;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries are found in a real SQLite journal that also holds promises, gaps and forks. */
class HistoryReaderTest {
  private static final String ID = "ledger|a|orders";

  @TempDir Path directory;
  private Path file;
  private Journal journal;

  @BeforeEach
  void open() {
    file = directory.resolve("ledger.sqlite");
    journal = Journal.open(new JournalSettings.Sqlite(file.toString()));
  }

  @AfterEach
  void close() {
    journal.close();
  }

  @Test
  void findsEveryEntryInAnyOrder() throws SQLException {
    List<Entry> line = line(500);
    store(line);
    List<Entry> shuffled = new ArrayList<>(line);
    Collections.shuffle(shuffled, new Random(1));

    try (History history = new HistoryReader(journal, ID)) {
      for (List<Entry> order : List.of(line.reversed(), line, shuffled)) {
        order.forEach(entry -> assertThat(history.find(entry.revision())).contains(entry));
      }
    }
  }

  @Test
  void tellsAForkFromTheEntryThatReplacedIt() throws SQLException {
    Entry first = Ledgers.entry(1, 1, Revision.NONE);
    Entry fork = Ledgers.entry(1, 2, first.revision());
    Entry second = Ledgers.entry(2, 2, first.revision());
    store(List.of(first, fork, second));

    try (History history = new HistoryReader(journal, ID)) {
      assertThat(history.find(second.revision())).contains(second);
      assertThat(history.find(first.revision())).contains(first);
      assertThat(history.find(fork.revision())).contains(fork);
    }
  }

  @Test
  void findsExactlyTheEntriesThatItStored() throws SQLException {
    Random random = new Random(2);
    List<Entry> line = line(300);
    List<Entry> stored = line.stream().filter(_ -> random.nextInt(3) == 0).toList();
    store(stored);

    try (History history = new HistoryReader(journal, ID)) {
      for (Entry entry : line.reversed()) {
        assertThat(history.find(entry.revision()))
            .isEqualTo(Optional.of(entry).filter(stored::contains));
      }
      assertThat(history.find(new Revision(new Term(9), 999_999_999_999_999_999L))).isEmpty();
      assertThat(history.find(Revision.NONE)).isEmpty();
    }
  }

  private static List<Entry> line(int length) {
    List<Entry> line = new ArrayList<>();
    Revision previous = Revision.NONE;
    for (int i = 1; i <= length; i++) {
      Entry entry = Ledgers.entry(1 + i / 100, i, previous);
      line.add(entry);
      previous = entry.revision();
    }
    return line;
  }

  private void store(List<Entry> entries) throws SQLException {
    List<JournalEvent> events = new ArrayList<>();
    for (Entry entry : entries) {
      events.add(new JournalEvent.PromiseMade(entry.revision().term(), new NodeId("b")));
      events.add(new JournalEvent.EntryAccepted(entry));
    }
    try (Connection connection =
        DriverManager.getConnection(SqliteJournal.url(file) + SqliteJournal.DURABLE)) {
      Ledgers.store(connection, ID, events);
    }
  }
}
