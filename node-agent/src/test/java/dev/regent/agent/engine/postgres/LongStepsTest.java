package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.server.RewindProgress;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures a recovery and a rewind on each major version. */
@Tag("process")
@Tag("versions")
class LongStepsTest {
  private static final String PROGRAMS =
      "dev.regent.agent.engine.postgres.MajorVersionsTest#programs";
  private static final long SEGMENT = 16 << 20;
  private static final String FILL = "CREATE TABLE wide AS SELECT generate_series(1, 1000000)";

  @ParameterizedTest
  @MethodSource(PROGRAMS)
  void aRecoveryEndsWithTheWrittenWalAndNotWithTheRecycled(Path programs) throws Exception {
    assumeThat(Programs.areIn(programs)).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      run(a, "ALTER SYSTEM SET update_process_title = off", "CHECKPOINT", FILL);
      Lsn redo = Lsn.parse(a.query("SELECT redo_lsn FROM pg_control_checkpoint()"));
      Lsn end = Lsn.parse(a.query("SELECT pg_current_wal_flush_lsn()"));
      String old = a.query("SELECT pg_walfile_name('%s')".formatted(redo));
      a.must(new Job.Kill());
      Layout layout = Layout.of(a.settings);
      for (String recycled : List.of("70", "71", "72")) {
        layout
            .files()
            .copy(layout.wal().resolve(old), layout.wal().resolve(old.substring(0, 22) + recycled));
      }

      var start =
          CompletableFuture.runAsync(() -> a.must(new Job.Start()), Thread.ofPlatform()::start);
      long startup = startupOf(new DataProcesses(layout));
      Lsn open = freezeWithWal(startup, end);
      long left = end.roundDown(SEGMENT).bytesSince(open) + SEGMENT;
      try {
        // The latest measurement may be older than the freeze.
        TestNode.await(
            () -> a.observe().step().filter(step -> step.total() - step.done() == left).isPresent(),
            "a recovery with %d bytes left".formatted(left));
        Step step = a.observe().step().orElseThrow();
        assertThat(step.is(Step.Kind.RECOVERY)).isTrue();
        assertThat(step.replayed()).isEmpty();
      } finally {
        Libc.kill(startup, Libc.SIGCONT);
      }
      start.join();
      TestNode.await(() -> a.observe().step().isEmpty(), "the end of the step");
    }
  }

  @ParameterizedTest
  @MethodSource(PROGRAMS)
  void aRewindIsAStepAndItsOutputIsUnderstood(Path programs) throws Exception {
    assumeThat(Programs.areIn(programs)).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.cut();
      a.insert(1);
      a.must(new Job.Kill());
      MajorVersionsTest.lead(b, 3);

      var rejoin =
          CompletableFuture.runAsync(() -> a.follow(b, Remedy.REWIND), Thread.ofPlatform()::start);
      TestNode.await(
          () -> a.observe().step().filter(step -> step.is(Step.Kind.REWIND)).isPresent(),
          "a rewind");
      rejoin.join();

      Path output = Layout.of(a.settings).run().resolve("helper-pg_rewind.log");
      var count = RewindProgress.count(Files.readString(output));
      assertThat(count.total()).isGreaterThanOrEqualTo(SEGMENT);
      assertThat(count.done()).isGreaterThanOrEqualTo(SEGMENT);
      TestNode.await(() -> a.observe().step().isEmpty(), "the end of the step");
    }
  }

  private static long startupOf(DataProcesses processes) {
    TestNode.await(() -> !processes.recovering().isEmpty(), "the startup process");
    return processes.recovering().getFirst();
  }

  /**
   * Returns the start of the written segment that the frozen process has open. It also opens the
   * recycled ones, when it syncs the data directory before the replay.
   */
  private static Lsn freezeWithWal(long pid, Lsn end) {
    TestNode.await(
        () -> {
          Libc.kill(pid, Libc.SIGSTOP);
          TestNode.await(() -> ProcessStat.read(pid).orElseThrow().state() == 'T', "the stop");
          if (openSegment(pid).filter(start -> !start.isAtLeast(end)).isPresent()) {
            return true;
          }
          Libc.kill(pid, Libc.SIGCONT);
          return false;
        },
        "an open segment");
    return openSegment(pid).orElseThrow();
  }

  private static Optional<Lsn> openSegment(long pid) {
    return Processes.openFile(pid, WalFiles::isSegment)
        .map(name -> WalFiles.startOf(name, SEGMENT));
  }

  private static void run(TestNode node, String... statements) throws SQLException {
    try (Connection admin = node.admin()) {
      for (String statement : statements) {
        admin.createStatement().execute(statement);
      }
    }
  }
}
