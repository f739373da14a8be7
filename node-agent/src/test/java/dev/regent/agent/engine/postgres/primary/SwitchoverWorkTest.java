package dev.regent.agent.engine.postgres.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.FileEntries;
import dev.regent.agent.linux.process.Libc;
import dev.regent.controller.task.WorkCounter;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Holds the jobs of a switchover to budgets. The counters belong to the whole process. */
@Tag("process")
@Isolated
class SwitchoverWorkTest {
  private static final long SEGMENT = 16L << 20;

  @Test
  void theOutageHasTwoReloadsThreeFsyncsAndNoProgramStart() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      // New engines have no background checks, because only a probe starts those.
      a.restartEngine();
      b.restartEngine();
      long reloads = WorkCounter.RELOADS.total();
      long programs = WorkCounter.PROGRAM_STARTS.total();
      long fsyncs = FileEntries.fsyncs();

      a.must(stopFor(b), JobResult.Stopped.class);
      b.must(new Job.Cut(b.next(), true));
      assertThatThrownBy(b::client).hasMessageContaining("closed this server");
      b.must(
          new Job.Promote(new Token(b.next()), new TimelineId(3), SyncRule.BLOCK),
          JobResult.Promoted.class);
      b.must(new Job.ApplySync(b.next(), SyncRule.NONE, true), JobResult.SyncInForce.class);

      assertThat(WorkCounter.RELOADS.total() - reloads).as("reloads").isBetween(1L, 2L);
      assertThat(FileEntries.fsyncs() - fsyncs).as("fsyncs").isBetween(1L, 3L);
      assertThat(WorkCounter.PROGRAM_STARTS.total()).as("program starts").isEqualTo(programs);
      b.insert(1);
    }
  }

  @Test
  void anArchivingPrimaryFillsItsLastSegmentBeforeItStops() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      var _ = ReservedTimelinesTest.archiving(a, "on");
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      AtomicLong beforeStop = new AtomicLong();
      Switchover.Drain probe =
          new Switchover.Drain() {
            @Override
            public void afterClose() throws JobFailed {
              beforeStop.set(a.engine.server().lsn("pg_current_wal_flush_lsn()").value());
            }
          };

      var stopped =
          (JobResult.Stopped)
              new Switchover(a.engine.server(), a.engine.pgbouncers(), probe).run(stopFor(b));

      Lsn end = stopped.shutdownCheckpointEnd();
      assertThat(end.value() - beforeStop.get()).as("WAL of the shutdown").isLessThan(SEGMENT / 8);
      b.await(view -> view.replayed().isAtLeast(end));
    }
  }

  @Test
  void theStopDoesNotWaitForAnotherStandbyThatIsFrozen() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();

      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      long receiver = Long.parseLong(c.query("SELECT pid FROM pg_stat_wal_receiver"));
      c.engine.server().processes().signal(receiver, Libc.SIGSTOP);

      Lsn end = a.must(stopFor(b), JobResult.Stopped.class).shutdownCheckpointEnd();

      assertThat(a.settings.logFile())
          .content()
          .contains("database system is shut down")
          .doesNotContain("replication timeout");

      b.await(view -> view.replayed().isAtLeast(end));
    }
  }

  @Test
  void noProcessesAreScannedWhileSessionsDelayTheShutdown() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.restartEngine();
      ServerContext server = a.engine.server();
      try (SqlSession session = server.sessions().fresh()) {
        long backend = Long.parseLong(session.value("SELECT pg_backend_pid()"));
        server.processes().signal(backend, Libc.SIGSTOP);
        server.processes().signalPostmaster(Libc.SIGINT);
        TestNode.await(server.processes()::isStopping, "the shutdown has begun");
        long scans = WorkCounter.PROCESS_SCANS.total();

        assertThat(FastShutdown.stop(server, Duration.ofMillis(500))).isFalse();
        a.observe();
        assertThat(server.processes().recovering()).isEmpty();

        assertThat(WorkCounter.PROCESS_SCANS.total()).as("scans").isEqualTo(scans);
        server.processes().signal(backend, Libc.SIGCONT);
        assertThat(FastShutdown.stop(server, TestNode.LIMIT)).isTrue();
      }
    }
  }

  private static Job.StopForSwitchover stopFor(TestNode target) {
    return new Job.StopForSwitchover(target.id, TestNode.LIMIT, false);
  }
}
