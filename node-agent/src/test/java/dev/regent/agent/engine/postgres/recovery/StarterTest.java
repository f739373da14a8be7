package dev.regent.agent.engine.postgres.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.standby.RejoinTest;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class StarterTest {
  private static final long LARGER_THAN_A_STRING = 3L << 30;

  @Test
  void aStartThatFailsTellsTheEndOfALogOfAnySizeAndEncoding() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      try (RandomAccessFile log = new RandomAccessFile(a.settings.logFile().toFile(), "rw")) {
        log.seek(LARGER_THAN_A_STRING);
        log.write("Türkçe\n".repeat(1000).getBytes(StandardCharsets.ISO_8859_1));
      }
      TestFiles.give(a.settings.logFile());
      // A file that no supported version starts with.
      Files.createFile(a.settings.dataDirectory().resolve("recovery.conf"));

      // Run it on its own thread, like a job, so that its errors are not the test's own.
      FutureTask<JobResult> start = new FutureTask<>(() -> a.run(new Job.Start()));
      Thread.ofVirtual().start(start);
      assertThat(start.get())
          .isInstanceOfSatisfying(
              JobResult.Failed.class,
              failed -> {
                assertThat(failed.code()).isEqualTo(ProblemCode.DIED_AT_START);
                assertThat(failed.message()).contains("\"recovery.conf\" is not supported");
              });
    }
  }

  @Test
  @DisplayName("H1: a restore with a recovery target is refused, and a leftover target is ignored")
  void aRecoveryTargetDoesNotPromote() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.must(new Job.Kill());
      a.insert(1);
      append(
          b,
          "postgresql.auto.conf",
          "recovery_target_lsn = '" + a.view().flushed().lsn() + "'",
          "recovery_target_action = 'promote'");
      a.insert(2);

      Path signal = Files.createFile(b.settings.dataDirectory().resolve("recovery.signal"));
      for (Job job : List.of(new Job.Start(), new Job.Follow(a.upstream(), Remedy.COPY, true))) {
        assertThat(b.must(job, JobResult.Failed.class).code())
            .isEqualTo(ProblemCode.RECOVERY_TARGET);
      }
      assertThat(b.observe().warnings().toString()).contains("restored with recovery_target_lsn");
      assertThat(b.settings.dataDirectory().resolve("postgresql.auto.conf"))
          .content()
          .contains("recovery_target_lsn");
      Files.delete(signal);
      assertThat(b.observe().warnings().toString()).doesNotContain("recovery-target");

      b.follow(a, Remedy.NONE);
      a.insert(3);
      Lsn written = a.view().flushed().lsn();
      b.await(v -> v.replayed().isAtLeast(written));
      assertThat(b.view().status()).isEqualTo(PostgresStatus.STANDBY);
      assertThat(RejoinTest.rows(b)).isEqualTo("1,2,3");
    }
  }

  @Test
  void settingsAreAskedForAgainOnlyWhenAFileOfThemHasChanged() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      Path included = Files.createDirectory(a.settings.dataDirectory().resolve("conf.d"));
      append(a, "postgresql.conf", "INCLUDE_DIR 'conf.d' # as Debian has it");
      a.must(new Job.Start());
      Path answer = Layout.of(a.settings).run().resolve("helper-setting.log");
      Files.delete(answer);

      a.must(new Job.Kill());
      a.must(new Job.Start());
      assertThat(answer).doesNotExist();

      Files.writeString(included.resolve("low.conf"), "max_worker_processes = 1\n");
      a.must(new Job.Kill());
      a.must(new Job.Start());
      assertThat(a.query("SELECT source FROM pg_settings WHERE name = 'max_worker_processes'"))
          .isEqualTo("command line");
    }
  }

  @Test
  void aMissingStatisticsDirectoryIsCreatedOrReplacedByTheDefault() throws Exception {
    assumeThat(Programs.areIn(Programs.of(14))).isTrue();
    try (TestCluster cluster = new TestCluster(Programs.of(14), "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      Path allowed = Layout.of(a.settings).run().resolve("volatile/14-main.pg_stat_tmp");
      append(a, "postgresql.conf", "stats_temp_directory = '%s'".formatted(allowed));
      a.must(new Job.Start());
      assertThat(a.query("SHOW stats_temp_directory")).isEqualTo(allowed.toString());

      // PostgreSQL's user cannot write there, and root must not help.
      Path closed = Files.createDirectory(cluster.root.resolve("closed"));
      Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("r-xr-xr-x"));
      append(a, "postgresql.conf", "stats_temp_directory = '%s/new'".formatted(closed));
      a.must(new Job.Kill());
      a.must(new Job.Start());
      assertThat(a.query("SHOW stats_temp_directory")).isEqualTo("pg_stat_tmp");
      assertThat(closed).isEmptyDirectory();
    }
  }

  @Test
  void manyRecoveryTargetsHoldUpNoStart() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      append(a, "postgresql.conf", "recovery_target_name = 'before'", "recovery_target_xid = '9'");
      append(
          a,
          "postgresql.auto.conf",
          "recovery_target 'immediate'",
          "recovery_target_time = '2026-01-01 00:00:00+00'",
          "recovery_target_timeline 'current'");
      a.must(new Job.Start());
      assertThat(
              a.query(
                  "SELECT string_agg(name || '=' || setting, ' ' ORDER BY name) FROM pg_settings"
                      + " WHERE name LIKE 'recovery\\_target%' AND setting <> boot_val"))
          .isEqualTo("null");
    }
  }

  @Test
  void aLockFileWithAReusedProcessIdDoesNotBlockAStart() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      a.must(new Job.Start());
      a.guard.kill(false);
      Process other = as(a, "sleep", "600");
      try {
        Layout layout = Layout.of(a.settings);
        giveTo(other.pid(), layout.postmasterPid());
        giveTo(other.pid(), layout.socketLock(a.endpoint.port()));
        a.must(new Job.Start());
        assertThat(a.view().status()).isEqualTo(PostgresStatus.STANDBY);
        assertThat(other.isAlive()).isTrue();
      } finally {
        other.destroyForcibly();
      }
    }
  }

  @Test
  void aServerThatEndedAndWhoseParentHasNotNoticedHoldsUpNoStart() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      a.must(new Job.Start());
      a.guard.kill(false);
      Process parent = as(a, "sh", "-c", "sleep 600 & echo $!; exec sleep 600");
      try {
        long ended = Long.parseLong(parent.inputReader().readLine());
        // A shell would reap the child, but the sleep that replaces the shell leaves a zombie.
        TestNode.await(
            () -> parent.info().command().orElse("").endsWith("/sleep"), "the shell's end");
        ProcessHandle.of(ended).orElseThrow().destroyForcibly();
        TestNode.await(
            () -> ProcessStat.read(ended).filter(it -> !it.isAlive()).isPresent(), "a zombie");
        giveTo(ended, Layout.of(a.settings).postmasterPid());
        a.must(new Job.Start());
      } finally {
        parent.destroyForcibly();
      }
    }
  }

  /** A file system may store a file's name, or its name and size, before its content. */
  @ParameterizedTest
  @ValueSource(ints = {0, 80})
  void lockFilesWithoutContentHoldUpNoStart(int zeroBytes) throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      a.must(new Job.Start());
      a.guard.kill(false);
      Layout layout = Layout.of(a.settings);
      for (Path lock : List.of(layout.postmasterPid(), layout.socketLock(a.endpoint.port()))) {
        a.settings.files().write(lock, "\0".repeat(zeroBytes));
      }

      a.must(new Job.Start());
    }
  }

  @Test
  void aFormerPrimaryWhoseVisibleFilesWereDeletedIsCopiedAgain() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.COPY);
      a.guard.kill(false);
      b.cut();
      b.promote(3);
      b.sync(SyncRule.NONE);
      String empty = "cd $0 && touch .regent_future .regent_owner.tmp && rm -r ./*";
      assertThat(as(a, "sh", "-c", empty, a.settings.dataDirectory().toString()).waitFor())
          .isZero();

      a.follow(b, Remedy.COPY);

      assertThat(a.query("SELECT count(*) FROM rows")).isEqualTo("0");
      assertThat(a.settings.dataDirectory().resolve(".regent_future")).doesNotExist();
    }
  }

  @Test
  void noLockFileOfAProcessThatWorksHereOrOfAnotherDirectoryNamesAnother() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      a.must(new Job.Start());
      DataProcesses processes = new DataProcesses(Layout.of(a.settings));
      Path socketLock = Layout.of(a.settings).socketLock(a.endpoint.port());
      assertThat(processes.isOfNobody(Layout.of(a.settings).postmasterPid())).isFalse();
      assertThat(processes.isOfNobody(socketLock)).isFalse();
      Path foreign = a.root.resolve("foreign.lock");
      Files.write(foreign, List.of(Long.toString(ProcessHandle.current().pid()), "/elsewhere"));
      assertThat(processes.isOfNobody(foreign)).isFalse();
    }
  }

  /** Starts a program as PostgreSQL's user. */
  private static Process as(TestNode node, String... program) throws IOException {
    List<String> command = new ArrayList<>(node.settings.byHand());
    command.addAll(List.of(program));
    return new ProcessBuilder(command).directory(Path.of("/").toFile()).start();
  }

  private static void giveTo(long process, Path lock) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(lock));
    lines.set(0, Long.toString(process));
    Files.write(lock, lines);
  }

  private static void append(TestNode node, String file, String... lines) throws IOException {
    Files.write(
        node.settings.dataDirectory().resolve(file), List.of(lines), StandardOpenOption.APPEND);
  }
}
