package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.journal.Ledgers;
import dev.regent.controller.journal.StoredReplica;
import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restarted voter recovers the state in its journal, and does so quickly. */
@Tag("process")
class RecoveryTest {
  private static final int EVENTS = 10_000;
  private static final int AT_ONCE = 100;

  @TempDir Path directory;

  @Test
  @Tag("benchmark")
  void tenThousandEventsAreRecoveredWithinASecond() {
    try (Journal journal = open()) {
      Replica stored = fill(journal);
      // Recover twice. The first time, the JVM is cold, as in a daemon that has just started.
      Duration first = recover(journal, stored);
      Duration second = recover(journal, stored);
      System.out.printf(
          "MEASURED recovery behind %d events: first ActorSystem %d ms, second %d ms%n",
          EVENTS, first.toMillis(), second.toMillis());
      assertThat(second).isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void tenThousandEventsAreRecoveredAndStayReadable() {
    try (Journal journal = open()) {
      Replica stored = fill(journal);
      recover(journal, stored);
      String id = Journal.persistenceId(Clusters.ORDERS, Clusters.A);
      assertThat(Ledgers.length(journal, id, stored.acceptedRevision())).isEqualTo(EVENTS);
    }
  }

  @Test
  void largeSettingsAreStoredOnceAndRecoveredAcrossASnapshot() throws IOException {
    String rules = "host all someone 10.0.0.0/8 scram-sha-256\n".repeat(10_000);
    Term term = new Term(1);
    Entry entry = Ledgers.entry(1, 1, Revision.NONE);
    entry =
        Ballot.propose(
            entry, term, new LedgerEvent.AccessRulesChanged(Optional.of(rules), "ann"), entry.at());
    try (Journal journal = open()) {
      try (StoredVoter voter = new StoredVoter(journal)) {
        for (int i = 0; i < 250; i++) {
          voter.store(List.of(new JournalEvent.EntryAccepted(entry)));
          var set = new TreeMap<>(Map.of("app.setting_" + i, "on"));
          LedgerEvent next =
              i % 2 == 0
                  ? new LedgerEvent.ParametersChanged(set, List.of(), "ann")
                  : new LedgerEvent.LeaderElected(Clusters.A);
          entry = Ballot.propose(entry, term, next, entry.at());
        }
        voter.state();
      }
      try (StoredVoter voter = new StoredVoter(journal)) {
        assertThat(voter.state().replica().settings()).isEqualTo(entry.settings());
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      long bytes =
          files
              .filter(file -> file.getFileName().toString().startsWith("ledger"))
              .mapToLong(file -> file.toFile().length())
              .sum();
      assertThat(bytes).isLessThan(25L * rules.length());
    }
  }

  @Test
  void whatIsAppendedWithoutTheDaemonContinuesAfterASnapshot() {
    var stored =
        new StoredReplica(
            new JournalSettings.Sqlite(directory.resolve("ledger.sqlite").toString()),
            Clusters.ORDERS,
            Clusters.A);
    List<JournalEvent> more = List.of(new JournalEvent.PromiseMade(new Term(999), Clusters.B));
    assertThat(stored.read().isFormed()).isFalse();
    Replica before;
    try (Journal journal = open();
        StoredVoter voter = new StoredVoter(journal)) {
      voter.store(
          IntStream.rangeClosed(1, 200)
              .mapToObj(index -> Ledgers.entry(1, index, Revision.NONE))
              .<JournalEvent>map(JournalEvent.EntryAccepted::new)
              .toList());
      voter.store(List.of(new JournalEvent.Admitted()));
      before = voter.state().replica();

      assertThat(stored.read()).isEqualTo(before);
      assertThatThrownBy(() -> stored.append(_ -> more)).hasMessageContaining("is in use");
    }

    stored.append(_ -> more);

    try (Journal journal = open()) {
      recover(journal, before.apply(more.getFirst()));
    }
  }

  @Test
  void oneEventAtATimeIsStoredAtTheDisksPace() {
    int writes = 300;
    try (Journal journal = open();
        StoredVoter voter = new StoredVoter(journal)) {
      voter.state();
      long start = System.nanoTime();
      entries(writes).forEach(entry -> voter.store(List.of(entry)));
      Replica replica = voter.state().replica();
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      assertThat(replica.acceptedRevision().index()).isEqualTo(writes);
      System.out.printf("MEASURED %d writes one by one: %d ms%n", writes, took.toMillis());
    }
  }

  /**
   * Messages pile up while a disk is full. Akka then processes them recursively, and 3,300 nested
   * calls overflowed the 512 KB stack of the daemon's threads.
   */
  @Test
  void stashedMessagesAreProcessedOnAShallowStack() {
    try (Journal journal = open();
        StoredVoter voter = new StoredVoter(journal)) {
      for (int i = 0; i < 1000; i++) {
        voter.hear();
      }
      voter.awaitAnswer();
      assertThat(voter.deepest()).isBetween(400L, 1200L);
    }
  }

  private Journal open() {
    return Journal.open(new JournalSettings.Sqlite(directory.resolve("ledger.sqlite").toString()));
  }

  private static Replica fill(Journal journal) {
    try (StoredVoter voter = new StoredVoter(journal)) {
      List<JournalEvent> events = entries(EVENTS);
      for (int i = 0; i < EVENTS; i += AT_ONCE) {
        voter.store(events.subList(i, i + AT_ONCE));
      }
      return voter.state().replica();
    }
  }

  private static Duration recover(Journal journal, Replica expected) {
    try (StoredVoter voter = new StoredVoter(journal)) {
      long start = System.nanoTime();
      assertThat(voter.state().replica()).isEqualTo(expected);
      return Duration.ofNanos(System.nanoTime() - start);
    }
  }

  private static List<JournalEvent> entries(int count) {
    List<JournalEvent> events = new ArrayList<>();
    Revision previous = Revision.NONE;
    for (int i = 1; i <= count; i++) {
      Entry entry = Ledgers.entry(1, i, previous);
      events.add(new JournalEvent.EntryAccepted(entry));
      previous = entry.revision();
    }
    return events;
  }
}
