package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
public class RejoinTest {
  private static final long SEGMENT_BYTES = 16L << 20;

  /** Makes the nodes diverge: a writes a row that b lacks, b is promoted, and a comes back. */
  static void diverge(TestNode a, TestNode b) throws Exception {
    a.becomeFirstPrimary();
    a.insert(1);
    b.follow(a, Remedy.NONE);
    b.cut();
    a.insert(2);
    a.must(new Job.Kill());
    b.promote(3);
    b.sync(SyncRule.NONE);
    b.must(new Job.Open());
    b.insert(3);
  }

  @Test
  @DisplayName("D1: the WAL that a rewind would destroy is saved first")
  void aDivergedPrimaryIsRewoundAndItsLostRowIsKeptAside() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      StandbyTest.assertRefused(a.run(new Job.Follow(b.upstream(), Remedy.NONE, true)), "diverged");
      assertThat(rows(a)).isEqualTo("1,2");
      assertThat(a.observe().directoryIntact()).isTrue();

      a.follow(b, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,3");
      assertThat(a.view().flushed().timeline()).isEqualTo(new TimelineId(3));
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(kept(a)).hasSize(1);
      assertThat(Files.readString(kept(a).getFirst().resolve("LOST.txt"))).contains("COMMIT");
      assertThat(segments(kept(a).getFirst()))
          .isNotEmpty()
          .allSatisfy(segment -> assertThat(Files.size(segment)).isEqualTo(SEGMENT_BYTES));
      assertThat(a.settings.dataDirectory().resolve("standby.signal")).exists();
    }
  }

  @Test
  @DisplayName("S2, D1: a diverged member of S is replaced by a copy, and its directory kept whole")
  void aDivergedMemberIsReplacedByACopy() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      a.follow(b, Remedy.COPY);
      assertThat(rows(a)).isEqualTo("1,3");
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(a.root.resolve("data.regent_kept/PG_VERSION")).exists();
    }
  }

  @Test
  @DisplayName(
      "D1: an interrupted rewind leads to a new copy, and the old directory stays until it streams")
  void anInterruptedRewindIsRebuiltAndTheOldDirectoryKept() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      mark(a, "rewind");
      assertThat(a.observe().directoryIntact()).isFalse();
      StandbyTest.assertRefused(a.run(new Job.Start()), "not-intact");
      StandbyTest.assertRefused(
          a.run(new Job.Follow(b.upstream(), Remedy.NONE, true)), "not-intact");
      a.follow(b, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,3");
      assertThat(a.root.resolve("data.regent_kept")).isDirectory();
      assertThat(a.observe().directoryIntact()).isTrue();
    }
  }

  @Test
  @DisplayName("D1: a directory that was emptied during a start is filled with a new copy")
  void anEmptiedDirectoryIsFilledAgain() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      TestFiles.makeDirectory(b.settings.dataDirectory());
      Files.createFile(b.settings.dataDirectory().resolve("standby.signal"));
      assertThat(b.view().status()).isEqualTo(PostgresStatus.ABSENT);
      b.follow(a, Remedy.NONE);
      assertThat(rows(b)).isEqualTo("1");
    }
  }

  @Test
  @DisplayName("a standby whose pg_wal was emptied is reinitialized, because it would wait forever")
  void aStandbyWhoseWalWasDeletedIsCopied() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.insert(1);
      b.must(new Job.Kill());
      for (Path segment : segments(b.settings.dataDirectory().resolve("pg_wal"))) {
        Files.delete(segment);
      }
      StandbyTest.assertRefused(
          b.run(new Job.Follow(a.upstream(), Remedy.NONE, true)), "wal-missing");
      b.follow(a, Remedy.COPY);
      assertThat(rows(b)).isEqualTo("1");
    }
  }

  @Test
  @DisplayName("a complete copy that never streamed is compared with the current primary")
  void aCopyOfAnEarlierPrimaryIsRewound() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      a.must(new Job.Start());
      mark(a, "copied");
      a.follow(b, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,3");
      assertThat(a.observe().directoryIntact()).isTrue();
    }
  }

  @Test
  @DisplayName("a rewound server that streams is not reinitialized if its job was interrupted")
  void aRewoundServerThatStreamsIsLeftAsItIs() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      a.follow(b, Remedy.REWIND);
      mark(a, "rewound");
      a.follow(b, Remedy.REWIND);
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
    }
  }

  @Test
  @DisplayName("a rewind that was interrupted before its server started is continued")
  void aRewoundDirectoryIsStarted() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      a.follow(b, Remedy.REWIND);
      a.must(new Job.Kill());
      mark(a, "rewound");
      b.insert(4);
      a.follow(b, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,3,4");
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
    }
  }

  @Test
  @DisplayName("the server of a broken directory stops, to free the replication slot for the copy")
  void aServerOfABrokenDirectoryEndsBeforeItsCopy() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      a.follow(b, Remedy.REWIND);
      mark(a, "rewind");
      a.follow(b, Remedy.REWIND);
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(a.root.resolve("data.regent_kept")).isDirectory();
    }
  }

  @Test
  void aSwapThatWasInterruptedGoesOn() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.must(new Job.Kill());
      Files.move(b.settings.dataDirectory(), b.root.resolve("data.regent_ready"));
      a.insert(1);
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
    }
  }

  @Test
  void aStandbyFollowsAPromotionWithAGapOfTimelines() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      c.cut();
      TestNode.await(() -> c.observe().cut().isPresent(), "cut");
      // As in a failover, the promoted node has at least as much WAL as the other standby.
      Lsn received = c.view().flushed().lsn();
      b.await(view -> view.flushed().lsn().isAtLeast(received));
      b.cut();
      a.must(new Job.Kill());
      JobResult.Promoted promoted = b.promote(7);
      assertThat(promoted.timeline()).isEqualTo(new TimelineId(7));
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      b.insert(1);
      c.follow(b, Remedy.NONE);
      assertThat(c.query("SELECT count(*) FROM rows")).isEqualTo("1");
      c.await(v -> v.flushed().timeline().equals(new TimelineId(7)));
      a.follow(b, Remedy.REWIND);
      assertThat(a.view().flushed().timeline()).isEqualTo(new TimelineId(7));

      c.must(new Job.Kill());
      c.must(new Job.Start());
      assertThat(c.view().flushed().timeline()).isEqualTo(new TimelineId(7));
      c.follow(b, Remedy.NONE);
    }
  }

  @Test
  void anAbortedPromotionLeavesNoReservedTimelines() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.cut();
      b.guard.refusesPromotion = true;
      StandbyTest.assertRefused(promote(b, 5), "guard-refused");
      assertThat(histories(b)).containsExactly("00000002.history");
      // A daemon that died during a promotion may leave such a file behind.
      Path left = b.settings.dataDirectory().resolve("pg_wal/00000003.history");
      PostgresFiles.of("postgres").write(left, "");
      b.must(new Job.Kill());
      b.must(new Job.Start());
      assertThat(histories(b)).containsExactly("00000002.history");
      b.follow(a, Remedy.NONE);
      b.guard.refusesPromotion = false;
      StandbyTest.assertRefused(promote(b, 2), "timeline-taken");
    }
  }

  @Test
  void theTargetOfASwitchoverHasTheShutdownCheckpoint() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      for (int row = 0; row < 50; row++) {
        a.insert(row);
      }
      a.await(v -> v.walSenders().stream().anyMatch(s -> s.state().equals("streaming")));
      JobResult.Stopped stopped =
          a.must(
              new Job.StopForSwitchover(b.id, Duration.ofSeconds(5), false),
              JobResult.Stopped.class);
      assertThat(a.view().status()).isEqualTo(PostgresStatus.STOPPED);
      assertThat(a.run(new Job.StopForSwitchover(b.id, Duration.ofSeconds(5), false)))
          .as("asked again, by another daemon")
          .isEqualTo(stopped);
      b.cut();
      Lsn received = b.view().rank().lsn();
      assertThat(received).isEqualTo(stopped.shutdownCheckpointEnd());
      b.promote(3);
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      b.insert(100);
      a.follow(b, Remedy.NONE);
      assertThat(a.query("SELECT count(*) FROM rows")).isEqualTo("51");
    }
  }

  @Test
  void clientsThatSayNothingDoNotHoldUpTheStop() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.await(v -> v.walSenders().stream().anyMatch(s -> s.state().equals("streaming")));
      List<Socket> silent = new ArrayList<>();
      try {
        // Beyond twice its connection limit, PostgreSQL keeps connections only to refuse them.
        for (int count = 0; count < 120; count++) {
          silent.add(new Socket(a.endpoint.host(), a.endpoint.port()));
        }
        JobResult.Stopped stopped =
            a.must(
                new Job.StopForSwitchover(b.id, Duration.ofSeconds(20), false),
                JobResult.Stopped.class);
        b.cut();
        assertThat(b.view().rank().lsn()).isEqualTo(stopped.shutdownCheckpointEnd());
      } finally {
        for (Socket socket : silent) {
          socket.close();
        }
      }
    }
  }

  private static JobResult promote(TestNode node, int timeline) {
    return node.run(
        new Job.Promote(
            new dev.regent.protocol.Token(node.next()), new TimelineId(timeline), SyncRule.BLOCK));
  }

  public static String rows(TestNode node) throws Exception {
    return node.query("SELECT string_agg(id::text, ',' ORDER BY id) FROM rows");
  }

  /** Writes the marker that a job leaves if it is interrupted at this step. */
  private static void mark(TestNode node, String step) throws Exception {
    Files.writeString(node.root.resolve("data.regent_not_intact"), step + "\n");
  }

  private static List<Path> kept(TestNode node) throws Exception {
    try (Stream<Path> entries = Files.list(node.root)) {
      return entries.filter(p -> p.getFileName().toString().contains("kept_wal")).toList();
    }
  }

  private static List<Path> segments(Path kept) throws Exception {
    try (Stream<Path> entries = Files.list(kept)) {
      return entries.filter(p -> p.getFileName().toString().matches("[0-9A-F]{24}")).toList();
    }
  }

  private static List<String> histories(TestNode node) throws Exception {
    try (Stream<Path> entries = Files.list(node.settings.dataDirectory().resolve("pg_wal"))) {
      return entries
          .map(path -> path.getFileName().toString())
          .filter(name -> name.endsWith(".history"))
          .sorted()
          .toList();
    }
  }
}
