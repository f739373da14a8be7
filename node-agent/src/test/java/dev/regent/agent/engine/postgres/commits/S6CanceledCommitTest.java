package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What clients see of a commit that is interrupted while no standby confirms it. */
@Tag("process")
class S6CanceledCommitTest {
  private static final String INSERT = "INSERT INTO rows VALUES (1)";
  private static final String PREPARED = "BEGIN; " + INSERT + "; PREPARE TRANSACTION 'x'";
  private static final String GOES_ON =
      "DO 'BEGIN " + INSERT + "; COMMIT; PERFORM pg_sleep(30); END'";
  private static final String COUNT = "SELECT count(*) FROM rows";

  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void anInterruptedCommitKeepsWaitingAndStaysInvisible() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Nodes.execute(
          a,
          "ALTER SYSTEM SET max_prepared_transactions = 1",
          // Writing a log line processes a pending cancel.
          "ALTER ROLE app SET log_min_duration_statement = 0");
      Nodes.restart(a, 3);
      for (String protocol : List.of("simple", "extended")) {
        try (Connection client =
            DriverManager.getConnection(
                "jdbc:postgresql://%s/postgres?preferQueryMode=%s".formatted(a.endpoint, protocol),
                "app",
                "app")) {
          interruptEachKindOfCommit(a, client.createStatement());
        }
      }
      ThreadsExtension.install(a);
      try (Connection client = a.client()) {
        client.createStatement().execute("SELECT public.start_thread()");
        interruptEachKindOfCommit(a, client.createStatement());
      }
      aHandlerThatIsLateOnAnotherThreadDoesNotEndTheWait(a);
      aCancelJustBeforeTheCommitAbortsIt(a);
      aShutdownEndsTheWait(a);
    }
  }

  private static void interruptEachKindOfCommit(TestNode a, Statement client) throws Exception {
    assertThat(interrupt(a, "cancel", () -> client.execute(INSERT))).isEqualTo("success, 1");

    client.execute("BEGIN; " + INSERT);
    assertThat(interrupt(a, "cancel", () -> client.execute("COMMIT"))).isEqualTo("success, 1");

    assertThat(interrupt(a, "cancel", () -> client.execute(PREPARED))).isEqualTo("success, 0");
    assertThat(interrupt(a, "cancel", () -> client.execute("COMMIT PREPARED 'x'")))
        .isEqualTo("success, 1");

    client.execute(PREPARED);
    assertThat(interrupt(a, "cancel", () -> client.execute("ROLLBACK PREPARED 'x'")))
        .isEqualTo("success, 0");

    for (String statement : List.of("BEGIN", INSERT, "COMMIT", "INSERT INTO rows VALUES (2)")) {
      client.addBatch(statement);
    }
    assertThat(interrupt(a, "cancel", client::executeBatch)).as("pipeline").isEqualTo("success, 2");

    // A second phase that fails must not leave the signals deferred.
    assertThatThrownBy(() -> client.execute("COMMIT PREPARED 'y'")).hasMessageContaining("exist");
    assertThat(interrupt(a, "cancel", () -> client.execute(GOES_ON))).isEqualTo("57014, 1");

    assertThat(interrupt(a, "terminate", () -> client.execute(GOES_ON))).isEqualTo("57P01, 1");
  }

  private static void aHandlerThatIsLateOnAnotherThreadDoesNotEndTheWait(TestNode a)
      throws Exception {
    try (Connection connection = a.client()) {
      Statement client = connection.createStatement();
      a.sync(SyncRule.BLOCK);
      client.execute("SELECT public.cancel_during_next_wait()");
      Future<?> result = Nodes.startWaiting(a, () -> client.execute(GOES_ON));

      assertThat(release(a, result)).isEqualTo("57014, 1");
      assertThat(a.settings.logFile()).content().doesNotContain("canceling wait for synchronous");
    }
  }

  /** Returns the client's result and the number of rows, once the wait has been released. */
  private static String interrupt(TestNode a, String how, Callable<?> commit) throws Exception {
    a.sync(SyncRule.BLOCK);
    Future<?> result = Nodes.startWaiting(a, commit);
    a.query("SELECT pg_%s_backend(pid) %s".formatted(how, Nodes.WAITING));
    return release(a, result);
  }

  private static String release(TestNode a, Future<?> result) throws Exception {
    assertThat(a.query(COUNT)).as("visible rows").isEqualTo("0");
    assertThat(a.query("SELECT count(*) " + Nodes.WAITING)).as("waiting commits").isEqualTo("1");

    a.sync(SyncRule.NONE);
    String outcome = "success";
    try {
      result.get();
    } catch (ExecutionException failed) {
      outcome = failed.getCause() instanceof SQLException sql ? sql.getSQLState() : "" + failed;
    }
    return outcome
        + ", "
        + a.query("WITH d AS (DELETE FROM rows RETURNING 1) SELECT count(*) FROM d");
  }

  /** PostgreSQL does not check for interrupts between a deferred trigger and the commit. */
  private static void aCancelJustBeforeTheCommitAbortsIt(TestNode a) throws Exception {
    Nodes.execute(
        a,
        "CREATE TABLE public.late (id int)",
        "CREATE FUNCTION public.cancel() RETURNS trigger LANGUAGE plpgsql AS"
            + " 'BEGIN RETURN CASE WHEN pg_cancel_backend(pg_backend_pid()) THEN NEW END; END'",
        "CREATE CONSTRAINT TRIGGER cancel AFTER INSERT ON public.late INITIALLY DEFERRED"
            + " FOR EACH ROW EXECUTE FUNCTION public.cancel()");
    a.sync(SyncRule.BLOCK);
    assertThatThrownBy(() -> Nodes.execute(a, "INSERT INTO public.late VALUES (1)"))
        .hasMessageContaining("canceling statement");
    assertThat(a.query("SELECT count(*) FROM public.late")).isEqualTo("0");
  }

  private static void aShutdownEndsTheWait(TestNode a) throws Exception {
    a.sync(SyncRule.BLOCK);
    try (Connection client = a.client()) {
      Future<?> result = Nodes.startWaiting(a, () -> client.createStatement().execute(INSERT));

      assertThat(FastShutdown.stopDespiteSessions(a.engine.server(), Duration.ofMillis(200)))
          .isTrue();
      assertThatThrownBy(result::get).hasCauseInstanceOf(SQLException.class);
    }
  }

  @Test
  void withoutTheLibraryTheRowIsLost() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      Nodes.execute(a, "ALTER SYSTEM SET regent.protect_commits = off");
      b.cut();
      a.sync(SyncRule.BLOCK);
      try (Connection client = a.client()) {
        Future<?> result = Nodes.startWaiting(a, () -> client.createStatement().execute(INSERT));
        a.query("SELECT pg_cancel_backend(pid) " + Nodes.WAITING);
        result.get();
      }
      a.must(new Job.Kill());
      Nodes.lead(b, 3);

      assertThat(b.query(COUNT)).isEqualTo("0");
    }
  }

  @Test
  void aSwitchoverKeepsTheStandbysThatAWaitingCommitNeeds() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      a.sync(new SyncRule(2, List.of(b.id, c.id)));
      c.query("SELECT pg_wal_replay_pause()");
      Nodes.execute(a, "ALTER ROLE app SET synchronous_commit = remote_apply");
      try (Connection client = a.client()) {
        var _ = Nodes.startWaiting(a, () -> client.createStatement().execute(INSERT));
        Job stop = new Job.StopForSwitchover(b.id, Duration.ofSeconds(20), false);
        Future<JobResult> stopped = CompletableFuture.supplyAsync(() -> a.run(stop));
        TestNode.await(() -> isStopping(a), "the shutdown begins");
        c.query("SELECT pg_wal_replay_resume()");

        assertThat(stopped.get()).isInstanceOf(JobResult.Stopped.class);
      }
    }
  }

  private static boolean isStopping(TestNode node) {
    try (Connection _ = node.admin()) {
      return false;
    } catch (SQLException refused) {
      return true;
    }
  }
}
