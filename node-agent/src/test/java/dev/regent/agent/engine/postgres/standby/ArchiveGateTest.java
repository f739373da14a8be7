package dev.regent.agent.engine.postgres.standby;

import static dev.regent.agent.engine.postgres.standby.RestoreTest.lead;
import static dev.regent.agent.engine.postgres.standby.RestoreTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.settings.PendingRestart;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both servers have a {@code restore_command}. Each row is in a WAL segment of its own. */
@Tag("process")
@Tag("archive-outage")
@DisplayName("A3: the archive changes no server's history, and no role change waits for it")
class ArchiveGateTest {
  private TestCluster cluster;
  private TestNode a;
  private TestNode b;
  private Path archive;
  private Path backup;
  private int rows;

  @BeforeEach
  void startWithAnArchive() throws Exception {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    backup = a.root.resolve("backup");
    archive = ReservedTimelinesTest.archiving(a, "on");
    Files.writeString(
        a.settings.dataDirectory().resolve("postgresql.conf"),
        "restore_command = %s\n".formatted(Quote.setting(restoreCommand())),
        StandardOpenOption.APPEND);
    lead(a, 2);
    write(a, "CREATE TABLE rows (id int)");
    b.follow(a, Remedy.NONE);
  }

  /** The command hangs for a file that has a marker. Its quoting must survive Regent's script. */
  private String restoreCommand() {
    return ("cd %1$s; while test -e hang || test -e hang-'%%f'; do touch hanging; sleep 1; done;"
            + " cd - >/dev/null; cp '%1$s/%%f' \"%%p\" # 100%%%%")
        .formatted(archive);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aForeignTimelineIsReportedAndNotFollowed() throws Exception {
    restoreWithArchiving();
    addRow(a);
    awaitReplay(b, a);
    a.restartEngine();
    b.restartEngine();
    await("a warning", () -> a.warning(WarningCode.FOREIGN_TIMELINE).contains("has timeline 3"));
    await("a report", () -> b.observe().archivedTimeline().equals(Optional.of(new TimelineId(3))));
    assertThat(b.warning(WarningCode.FOREIGN_TIMELINE)).isEmpty();

    a.guard.kill(false);
    b.guard.kill(false);
    lead(b, 4);

    assertHasEveryRow(b);
  }

  @Test
  void aForeignTimelineWithTheClustersNumberReachesNoStandby() throws Exception {
    restoreWithArchiving();
    addRow(a);
    awaitReplay(b, a);
    a.guard.kill(false);
    b.cut();
    lead(b, 3);
    addRow(b);
    a.follow(b, Remedy.REWIND);
    awaitReplay(a, b);
    assertHasEveryRow(a);
    await("a warning", () -> b.warning(WarningCode.FOREIGN_TIMELINE).contains("the same number"));

    for (String name : archive.toFile().list((_, name) -> name.startsWith("00000003"))) {
      Files.delete(archive.resolve(name));
    }
    await("its end", () -> b.warning(WarningCode.FOREIGN_TIMELINE).isEmpty());
  }

  @Test
  void aFormerPrimaryDoesNotReplayItsSuccessorAndIsRewound() throws Exception {
    awaitReplay(b, a);
    b.cut();
    write(a, "INSERT INTO rows VALUES (0)");
    a.guard.kill(false);
    lead(b, 3);
    awaitArchived(addRow(b));

    // The first start is a crash recovery, which reads pg_wal first. The second one is not.
    a.must(new Job.Start());
    a.guard.kill(false);
    a.must(new Job.Start());
    assertThat(a.view().flushed().timeline()).isEqualTo(new TimelineId(2));
    assertThat(a.query("SELECT id FROM rows")).as("the diverged row").isEqualTo("0");
    a.follow(b, Remedy.REWIND);

    assertThat(Layout.of(a.settings).sibling("kept")).as("a new copy").doesNotExist();
    awaitReplay(a, b);
    assertHasEveryRow(a);
  }

  @Test
  void noRoleChangeWaitsForAnArchiveThatHangs() throws Exception {
    addRow(a);
    awaitReplay(b, a);
    Files.createFile(archive.resolve("hang"));
    write(b, "ALTER SYSTEM SET restore_command = 'sleep 1000'");
    b.must(new Job.Reload(b.next()));
    a.restartEngine();
    await("a search that hangs", () -> Files.exists(archive.resolve("hanging")));

    a.must(new Job.StopForSwitchover(b.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    b.cut();
    lead(b, 3);
    a.follow(b, Remedy.NONE);
    b.guard.kill(false);
    a.guard.kill(false);
    lead(a, 4);

    assertHasEveryRow(a);
  }

  @Test
  void aStandbyGetsOldWalFromTheArchiveAcrossTimelines() throws Exception {
    leaveBehind();
    a.guard.kill(false);
    lead(a, 4);
    removeFromPrimary(addRow(a));

    b.follow(a, Remedy.NONE);

    awaitReplay(b, a);
    assertHasEveryRow(b);
  }

  @Test
  void aStandbyGetsNoTimelineWhoseHistoryInTheArchiveIsAnotherServers() throws Exception {
    leaveBehind();
    Files.writeString(archive.resolve("00000002.history"), "1\t0/1000028\tanother server\n");

    assertThat(b.run(new Job.Follow(a.upstream(), Remedy.NONE, true)))
        .isInstanceOfSatisfying(
            JobResult.Failed.class, failed -> assertThat(failed.message()).contains("has no WAL"));
  }

  @Test
  void aRoleChangeEndsTheCallOfAStandbyThatIsCatchingUp() throws Exception {
    Files.createFile(archive.resolve("hang-" + leaveBehind()));
    Job follow = new Job.Follow(a.upstream(), Remedy.NONE, true);
    Thread following = Thread.ofPlatform().start(() -> b.run(follow));
    await("a call that hangs", () -> Files.exists(archive.resolve("hanging")));
    following.interrupt();
    following.join();

    assertIsPromotedWithoutARestart(b);
  }

  @Test
  void aCutEndsTheCallOfADelayedStandby() throws Exception {
    leaveBehind();
    String third = addRow(a);
    removeFromPrimary(third);
    Files.createFile(archive.resolve("hang-" + third));
    if (Versions.of(Layout.of(b.settings)) >= 15) {
      // Reading ahead would reach the call that hangs before the standby answers.
      Files.writeString(
          b.settings.dataDirectory().resolve("postgresql.conf"),
          "recovery_prefetch = off\n",
          StandardOpenOption.APPEND);
    }
    b.engine.delay(Duration.ofMillis(1));
    await("the delay", () -> RegentSettings.isDelayed(Layout.of(b.settings)));
    b.follow(a, Remedy.NONE);
    await("a call that hangs", () -> Files.exists(archive.resolve("hanging")));

    assertIsPromotedWithoutARestart(b);
  }

  private void assertIsPromotedWithoutARestart(TestNode node) throws Exception {
    var postmaster = node.engine.server().processes().postmaster();
    node.await(view -> view.status() == PostgresStatus.STANDBY);
    node.cut();
    lead(node, 3);

    assertThat(node.engine.server().processes().postmaster()).isPresent().isEqualTo(postmaster);
    assertThat(node.query("SELECT count(*) FROM rows")).isNotEqualTo("0");
  }

  @Test
  void aBackupThatAnOperatorRestoredGetsItsOwnTimeline() throws Exception {
    RestoreTest.backUp(a, backup);
    awaitArchived(addRow(a));
    b.guard.kill(false);
    for (Path file : TestFiles.OWN.list(backup.resolve("pg_wal"), Files::isRegularFile)) {
      Files.delete(file);
    }
    TestFiles.deleteTree(b.settings.dataDirectory());
    Files.move(backup, b.settings.dataDirectory());

    b.must(new Job.Start());

    assertHasEveryRow(b);
  }

  @Test
  void onlyAStandbyThatWasStartedWithoutTheGateAsksForARestart() throws Exception {
    b.must(new Job.Reload(b.next()));
    assertThat(pendingRestart(b)).isEmpty();

    b.guard.kill(false);
    Layout layout = Layout.of(b.settings);
    String files = "-c config_file=" + layout.config();
    String log = b.settings.logFile().toString();
    RestoreTest.run(b, "pg_ctl", "-D", layout.data().toString(), "-o", files, "-l", log, "start");

    assertThat(pendingRestart(b)).contains("restore_command comes under Regent's control");
  }

  private static String pendingRestart(TestNode node) throws Exception {
    try (SqlSession session = node.engine.server().sessions().fresh()) {
      new PendingRestart(node.engine.server()).run(session);
    }
    return node.warning(WarningCode.PENDING_RESTART);
  }

  /** Stops the standby, and returns the second of the segments that only the archive then has. */
  private String leaveBehind() throws Exception {
    awaitReplay(b, a);
    b.guard.kill(false);
    write(a, "ALTER SYSTEM SET wal_keep_size = 0");
    write(a, "ALTER SYSTEM SET max_slot_wal_keep_size = 0");
    a.must(new Job.Reload(a.next()));
    addRow(a);
    String second = addRow(a);
    removeFromPrimary(second);
    return second;
  }

  private void removeFromPrimary(String segment) throws Exception {
    await(
        "the removal of " + segment,
        () -> {
          awaitArchived(addRow(a));
          write(a, "CHECKPOINT");
          return Files.notExists(Layout.of(a.settings).wal().resolve(segment));
        });
  }

  /** Tests a backup as a careless operator would, which puts timeline 3 into the archive. */
  private void restoreWithArchiving() throws Exception {
    RestoreTest.backUp(a, backup);
    awaitArchived(addRow(a));
    Files.writeString(
        backup.resolve("postgresql.auto.conf"), "archive_mode = on\n", StandardOpenOption.APPEND);
    RestoreTest.whileRestored(
        a,
        backup,
        archive,
        () -> {
          RestoreTest.ask(a, backup, "DELETE FROM public.rows");
          awaitArchived(RestoreTest.ask(a, backup, "SELECT pg_walfile_name(pg_switch_wal())"));
        });
    assertThat(archive.resolve("00000003.history")).isNotEmptyFile();
  }

  private void assertHasEveryRow(TestNode node) throws Exception {
    assertThat(node.query("SELECT count(*) || ' ' || max(id) FROM rows"))
        .isEqualTo(rows + " " + rows);
  }

  private String addRow(TestNode primary) throws Exception {
    rows++;
    write(primary, "INSERT INTO rows VALUES (" + rows + ")");
    return primary.query("SELECT pg_walfile_name(pg_switch_wal())");
  }

  private void awaitArchived(String segment) {
    TestNode.await(() -> Files.exists(archive.resolve(segment)), segment + " in the archive");
  }

  private static void awaitReplay(TestNode node, TestNode primary) throws Exception {
    Lsn written = Lsn.parse(primary.query("SELECT pg_current_wal_flush_lsn()"));
    node.await(view -> view.replayed().isAtLeast(written));
  }

  /** Observes both nodes meanwhile, because that starts their periodic checks. */
  private void await(String what, Callable<Boolean> condition) throws Exception {
    Waits.Condition observed =
        () -> {
          a.observe();
          b.observe();
          return assertDoesNotThrow(condition::call);
        };
    assertThat(new Waits(System::nanoTime).until(observed, Duration.ofMillis(100), TestNode.LIMIT))
        .as(what)
        .isTrue();
  }
}
