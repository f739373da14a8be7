package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.recovery.SyncControl;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A stopped checkpointer stands for one that reads no settings during a long checkpoint. */
@Tag("process")
class S8ReleaseTest {
  private static final SyncRule ABSENT_STANDBY = new SyncRule(1, List.of(new NodeId("b")));
  private static final String NAMED = "SET application_name = " + CommitRelease.APPLICATION;
  private static final String RELEASE = "SET regent.release_commits = on";
  private static final String CHECKPOINTER =
      " FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

  private interface Steps {
    void run() throws Exception;
  }

  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void commitsDoNotWaitForTheCheckpointer() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Nodes.execute(a, "CREATE ROLE plain");
      aFirstStandbyNeedsNoCheckpoint(a);
      aRuleWithoutStandbysReleasesCommits(a);
      aRestartedDaemonReleasesCommits(a);
      aLateCheckpointerIsCorrected(a);
      onlyTheAgentReleasesCommits(a);
      anUnfinishedReleaseEndsBeforeAStandbyIsRequired(a);
      aFailedRelaxationNeedsACheckpointAfterward(a);
      aPromotedServerAcceptsWrites(a);
      aRestartedDaemonNeedsNoCheckpoint(a);
    }
  }

  private static void aFirstStandbyNeedsNoCheckpoint(TestNode a) throws Exception {
    String last = "SELECT checkpoint_lsn FROM pg_control_checkpoint()";
    a.sync(SyncRule.NONE);
    Nodes.execute(a, "CHECKPOINT");
    String before = a.query(last);

    a.sync(ABSENT_STANDBY);

    assertThat(a.query(last)).isEqualTo(before);
    Future<?> commit = startWaiting(a);
    a.sync(SyncRule.NONE);
    await(commit);
  }

  private static void aRuleWithoutStandbysReleasesCommits(TestNode a) throws Exception {
    a.sync(ABSENT_STANDBY);
    Future<?> commit = startWaiting(a);
    withoutCheckpointer(
        a,
        () -> {
          a.sync(SyncRule.NONE);
          await(commit);
          await(start(() -> insert(a)));
        });
  }

  private static void aRestartedDaemonReleasesCommits(TestNode a) throws Exception {
    a.sync(ABSENT_STANDBY);
    withoutCheckpointer(
        a,
        () -> {
          load(a, SyncRule.NONE);
          Future<?> commit = startWaiting(a);
          a.restartEngine();
          a.sync(SyncRule.NONE);
          await(commit);
        });
  }

  /** The checkpointer applies a value that is outdated by the time of the release. */
  private static void aLateCheckpointerIsCorrected(TestNode a) throws Exception {
    load(a, ABSENT_STANDBY);
    Nodes.execute(a, "CHECKPOINT");
    withoutCheckpointer(
        a,
        () -> {
          load(a, SyncRule.NONE);
          Future<?> commit = startWaiting(a);
          observeUntil(a, commit::isDone);
          await(commit);
        });
  }

  private static void onlyTheAgentReleasesCommits(TestNode a) throws Exception {
    a.sync(ABSENT_STANDBY);
    Future<?> commit = startWaiting(a);
    assertRefused(a, "is not empty in this session", NAMED, RELEASE);
    withoutCheckpointer(
        a,
        () -> {
          load(a, SyncRule.NONE);
          assertRefused(a, "Only Regent's agent", RELEASE);
          assertRefused(a, "Only Regent's agent", NAMED, "SET SESSION AUTHORIZATION app", RELEASE);
          assertRefused(a, "permission denied", NAMED, "SET SESSION AUTHORIZATION plain", RELEASE);
          assertRefused(a, "Only Regent's agent", NAMED, "ALTER ROLE regent " + RELEASE);
          assertRefused(a, "cannot be changed", NAMED, "ALTER SYSTEM " + RELEASE);
          assertThat(a.query("SELECT count(*) " + Nodes.WAITING)).isEqualTo("1");
        });
    await(commit);
    a.sync(SyncRule.NONE);
  }

  private static void anUnfinishedReleaseEndsBeforeAStandbyIsRequired(TestNode a) throws Exception {
    try (Connection unfinished = a.admin();
        Connection namesake = a.client()) {
      unfinished.createStatement().execute(NAMED);
      namesake.createStatement().execute(NAMED);
      a.sync(ABSENT_STANDBY);
      assertThat(unfinished.isValid(0)).isFalse();
      assertThat(namesake.isValid(0)).isTrue();
    }
  }

  private static void aFailedRelaxationNeedsACheckpointAfterward(TestNode a) throws Exception {
    SyncControl sync = new SyncControl(a.engine.server());
    Job.ApplySync strict = new Job.ApplySync(a.next(), ABSENT_STANDBY);
    Job.ApplySync alone = new Job.ApplySync(a.next(), SyncRule.NONE, true);
    sync.apply(strict, () -> {});
    assertThatThrownBy(() -> sync.apply(alone, () -> reloadAndFail(a))).hasMessage("disk full");
    await(start(() -> insert(a)));

    FutureTask<?> job = new FutureTask<>(() -> sync.apply(strict, () -> {}));
    withoutCheckpointer(
        a,
        () -> {
          Thread.ofVirtual().start(job);
          Nodes.awaitTrue(
              a, "SELECT count(*) = 1 FROM pg_stat_activity WHERE query = 'CHECKPOINT'");
        });
    await(job);
  }

  private static void reloadAndFail(TestNode a) throws IOException {
    a.engine.server().reloadUnanswered();
    throw new IOException("disk full");
  }

  private static void aPromotedServerAcceptsWrites(TestNode a) throws Exception {
    a.must(new Job.Restart(a.next()));
    a.must(new Job.Start());
    a.promote(3);
    withoutCheckpointer(
        a,
        () -> {
          a.run(new Job.ApplySync(a.next(), SyncRule.NONE, true));
          await(start(() -> insert(a)));
        });
  }

  private static void aRestartedDaemonNeedsNoCheckpoint(TestNode a) throws Exception {
    a.sync(ABSENT_STANDBY);
    a.restartEngine();
    withoutCheckpointer(a, () -> await(start(() -> a.sync(ABSENT_STANDBY))));
    Future<?> commit = startWaiting(a);
    a.sync(SyncRule.NONE);
    await(commit);
  }

  @Test
  void aServerWithoutTheCurrentLibraryNamesTheWait() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Nodes.execute(a, "ALTER SYSTEM SET regent.protect_commits = off");
      Nodes.restart(a, 3);
      Nodes.execute(a, "ALTER SYSTEM RESET regent.protect_commits");
      a.sync(ABSENT_STANDBY);
      Future<?> commit = startWaiting(a);
      withoutCheckpointer(
          a,
          () -> {
            a.sync(SyncRule.NONE);
            observeUntil(a, () -> !a.warning(WarningCode.COMMITS_WAITING).isEmpty());
          });
      await(commit);
      observeUntil(a, () -> a.warning(WarningCode.COMMITS_WAITING).isEmpty());
      assertThat(a.warning(WarningCode.COMMIT_LIBRARY)).contains("without", "running checkpoint");

      a.engine.close();
      Path earlier = Nodes.buildLibrary(a, "-DLIBRARY_VERSION=0");
      try (SqlSession session = a.engine.server().sessions().fresh()) {
        session.run("LOAD ?", earlier.toString());
        new CommitLibraryCheck(a.engine.server()).run(session);
      }
      assertThat(a.warning(WarningCode.COMMIT_LIBRARY)).contains("earlier", "regent restart");
    }
  }

  private static void withoutCheckpointer(TestNode a, Steps steps) throws Exception {
    // It must be stopped while it sleeps, and so holds no lock.
    Nodes.awaitTrue(a, "SELECT wait_event_type IN ('Activity', 'Timeout')" + CHECKPOINTER);
    String process = a.query("SELECT pid" + CHECKPOINTER);
    Nodes.signal("STOP", process);
    try {
      steps.run();
    } finally {
      Nodes.signal("CONT", process);
    }
  }

  /** Changes the setting as a job does, but takes none of the job's other steps. */
  private static void load(TestNode a, SyncRule rule) throws Exception {
    ServerContext server = a.engine.server();
    ConfigFiles config = server.config();
    config.writeDynamic(config.dynamic().withSync(ConfigFiles.standbyNames(rule)));
    server.reloadProven();
  }

  private static void assertRefused(TestNode a, String reason, String... statements) {
    assertThatThrownBy(() -> Nodes.execute(a, statements)).hasMessageContaining(reason);
  }

  /** Each observation starts the periodic checks if they are due. */
  private static void observeUntil(TestNode a, BooleanSupplier condition) {
    a.await(_ -> condition.getAsBoolean());
  }

  private static Future<?> startWaiting(TestNode a) {
    return Nodes.startWaiting(a, () -> insert(a));
  }

  private static boolean insert(TestNode a) throws SQLException {
    try (Connection client = a.client()) {
      return client.createStatement().execute("INSERT INTO rows VALUES (txid_current())");
    }
  }

  private static Future<?> start(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private static void await(Future<?> work) throws Exception {
    work.get(TestNode.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }
}
