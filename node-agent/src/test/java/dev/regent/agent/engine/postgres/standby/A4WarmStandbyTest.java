package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.postgres.BatchJob;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.RecoveryProcesses;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("process")
@DisplayName("A4: a server in recovery that accepts no connections")
class A4WarmStandbyTest {
  private static final SyncRule ON_B = new SyncRule(1, List.of(new NodeId("b")));

  @Test
  void isMeasuredPromotedAndRewoundAfterAPowerFailure() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      WalPosition shared;
      try (var _ = BatchJob.on(a)) {
        a.insert(1);
        shared = a.view().flushed();
        BatchJob.powerOff(b, a);
        a.insert(2);
        a.must(new Job.Kill());
      }
      a.must(new Job.Start());
      b.must(new Job.Start());
      b.cut();
      BatchJob.assertRefusesConnections(a);
      BatchJob.assertRefusesConnections(b);

      Observation seen = b.observe();
      assertThat(seen.postgres().status()).isEqualTo(PostgresStatus.STANDBY);
      assertThat(seen.postgres().consistent()).isTrue();
      assertThat(seen.cut()).isPresent();
      assertThat(seen.postgres().rank()).isBetween(shared, a.view().rank());
      assertThat(b.promote(4).endOfRecovery()).isEqualTo(seen.postgres().flushed().lsn());
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      b.insert(3);

      a.follow(b, Remedy.REWIND);
      assertThat(a.warning(WarningCode.REWIND_FAILED)).isEmpty();
      awaitRows(a, "1,3");
    }
  }

  @Test
  void followsConfirmsCommitsAndTakesOverWhileTheTransactionLasts() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      try (var _ = BatchJob.on(a)) {
        b.follow(a, Remedy.NONE);
        b.restartEngine();
        a.sync(ON_B);
        a.insert(1);
        Lsn end = a.view().flushed().lsn();
        b.await(view -> view.replayed().isAtLeast(end));
        Observation seen = b.observe();
        assertThat(seen.postgres().receiver())
            .contains(new PostgresView.Receiver(a.id, new TimelineId(2), true));
        assertThat(seen.directoryIntact()).isTrue();
        assertThat(seen.acceptsClients()).isFalse();

        b.cut();
        assertThat(b.view().receiver()).isEmpty();
        a.await(view -> view.walSenders().isEmpty());
        b.follow(a, Remedy.NONE);
        a.insert(2);
        BatchJob.assertRefusesConnections(b);
        a.must(new Job.Kill());
      }
      b.cut();
      b.promote(3);
      assertThat(b.query("SHOW synchronous_standby_names")).contains("nobody");
      assertThatThrownBy(b::client).hasMessageContaining("closed this server");
      assertThat(RejoinTest.rows(b)).isEqualTo("1,2");
    }
  }

  @Test
  void admitsReadersWhenTheTransactionHasEnded() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      try (BatchJob batch = BatchJob.on(a)) {
        BatchJob.powerOff(b, a);
        b.follow(a, Remedy.NONE);
        BatchJob.assertRefusesConnections(b);
        batch.commit();
      }
      a.must(new Job.Checkpoint());
      TestNode.await(() -> b.observe().acceptsClients(), "b admits readers");
      b.client().close();
    }
  }

  /** The position must be PostgreSQL's own, whatever the WAL ends with. */
  @ParameterizedTest
  @EnumSource
  void endsWhereItsPromotionEnds(Ending ending) throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Path wal = Layout.of(a.settings).wal();
      Lsn written;
      try (var _ = BatchJob.on(a)) {
        a.query("SELECT pg_switch_wal()");
        written = Lsn.parse(a.query(ending.statement));
        a.must(new Job.Kill());
      }
      WalFiles files = new WalFiles(wal, 16 << 20);
      ending.spoil(wal.resolve(files.segmentName(new TimelineId(2), written)), written);
      a.must(new Job.Start());
      BatchJob.assertRefusesConnections(a);

      WalPosition end = a.view().flushed();

      assertThat(end.lsn().isAtLeast(written)).isEqualTo(ending.isWhole());
      assertThat(new WalPosition(new TimelineId(2), a.promote(3).endOfRecovery())).isEqualTo(end);
    }
  }

  @Test
  void isNoCandidateWithoutTheWalThatMakesItConsistent() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      String lost;
      try (var _ = BatchJob.on(a)) {
        a.query("SELECT pg_switch_wal()");
        a.insert(1);
        lost = a.query("SELECT pg_walfile_name(pg_current_wal_lsn())");
        a.must(new Job.Kill());
      }
      a.must(new Job.Start());
      a.must(new Job.Kill());
      Files.delete(Layout.of(a.settings).wal().resolve(lost));
      AtomicLong nanos = new AtomicLong();
      Thread start = Thread.startVirtualThread(() -> a.run(new Job.Start()));
      DataProcesses processes = a.engine.server().processes();
      TestNode.await(
          () -> RecoveryProcesses.of(processes).isAsleep(), "recovery waits for the segment");
      start.interrupt();
      start.join();
      ServerContext other =
          ServerContext.create(a.settings, a.guard, () -> nanos.addAndGet(1_000_000_000));

      for (int probe = 0; probe < 10; probe++) {
        assertThat(other.warmStandby()).isEmpty();
      }
    }
  }

  private static void awaitRows(TestNode node, String rows) throws Exception {
    Lsn end = node.view().flushed().lsn();
    TestNode.await(() -> node.observe().acceptsClients(), node.id + " admits readers");
    node.await(view -> view.replayed().isAtLeast(end));
    assertThat(RejoinTest.rows(node)).isEqualTo(rows);
  }

  enum Ending {
    LONG_RECORD(message("17 << 20")),
    SWITCH("SELECT pg_switch_wal() FROM pg_logical_emit_message(false, 'test', '')"),
    MISSING_SEGMENT(message("17 << 20")),
    TORN_PAGE(message("20000"));

    final String statement;

    Ending(String statement) {
      this.statement = statement;
    }

    private static String message(String bytes) {
      return "SELECT pg_logical_emit_message(true, 'test', repeat('x', %s))".formatted(bytes);
    }

    boolean isWhole() {
      return this == LONG_RECORD || this == SWITCH;
    }

    void spoil(Path segment, Lsn end) throws IOException {
      if (this == MISSING_SEGMENT) {
        Files.delete(segment);
      } else if (this == TORN_PAGE) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.write(ByteBuffer.allocate(8), end.value() % (16 << 20) - 100);
        }
      }
    }
  }
}
