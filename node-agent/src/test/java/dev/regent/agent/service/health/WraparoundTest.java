package dev.regent.agent.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.health.NodeHealth.Ages;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Q7 to Q9 on a real server whose transaction counter was advanced. */
@Tag("process")
@Tag("data-health")
class WraparoundTest {
  /** The first transaction of a file in pg_xact, at 51% of the limit. */
  private static final long HALF = 1050L << 20;

  /** The same at 76%. */
  private static final long THREE_QUARTERS = 1560L << 20;

  @Test
  void namesWhatHoldsVacuumBackUntilTheDatabasesAreFrozen() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode node = cluster.get(0);
      ServerContext server = node.engine.server();
      node.becomeFirstPrimary();
      server.sql().run("ALTER SYSTEM SET max_prepared_transactions = 2");
      server.sql().run("ALTER SYSTEM SET autovacuum = off");
      server.sql().run("ALTER SYSTEM SET autovacuum_freeze_max_age = 2000000000");
      restart(node, 3, () -> {});
      server.sql().run("BEGIN; INSERT INTO public.rows VALUES (1); PREPARE TRANSACTION ?", "it's");
      assertThat(warning(server)).isEmpty();

      restart(node, 4, () -> advance(server, HALF));
      assertThat(warning(server))
          .startsWith("51% of the transaction IDs")
          .contains("ROLLBACK PREPARED 'it''s' in database postgres");
      try (SqlSession reader = server.sessions().fresh()) {
        reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
        String pid = reader.value("SELECT pg_backend_pid()");
        assertThat(warning(server)).contains("ROLLBACK PREPARED");
        server.sql().run("ROLLBACK PREPARED ?", "it's");
        assertThat(warning(server)).contains("SELECT pg_terminate_backend(%s)".formatted(pid));
        reader.run("COMMIT");
      }
      assertThat(warning(server)).as("autovacuum is not due yet").isEmpty();

      restart(node, 5, () -> advance(server, THREE_QUARTERS));
      assertThat(warning(server)).containsPattern("The oldest table is \\w+. Run VACUUM");

      server.sql().run("ALTER DATABASE template0 ALLOW_CONNECTIONS true");
      for (String database : List.of("postgres", "template0", "template1")) {
        try (SqlSession session = server.sessions().in(node.endpoint, database)) {
          session.runWithin(TestNode.LIMIT, "VACUUM FREEZE");
        }
      }
      assertThat(warning(server)).isEmpty();
    }
  }

  @Test
  void autovacuumIsOverdueATenthAboveItsSettings() {
    long high = 1_200_000_000;
    long usual = 200_000_000;
    assertThat(WraparoundCheck.isOverdue(new Ages(1_100_000_000, 0, 0), usual, high)).isTrue();
    assertThat(WraparoundCheck.isOverdue(new Ages(1_300_000_000, 0, 0), high, usual)).isFalse();
    assertThat(WraparoundCheck.isOverdue(new Ages(1_330_000_000, 0, 0), high, usual)).isTrue();
    assertThat(WraparoundCheck.isOverdue(new Ages(0, 1_300_000_000, 0), usual, high)).isFalse();
    assertThat(WraparoundCheck.isOverdue(new Ages(0, 1_300_000_000, 0), high, usual)).isTrue();
    assertThat(WraparoundCheck.isOverdue(new Ages(0, 0, 11L << 30), high, high)).isTrue();
  }

  private static String warning(ServerContext server) throws JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      new WraparoundCheck(server).run(session);
    }
    return server.warnings().now().stream()
        .filter(one -> one.is(WarningCode.WRAPAROUND))
        .map(NodeReport.Warning::message)
        .collect(Collectors.joining());
  }

  private static void advance(ServerContext server, long nextXid) throws JobFailed, IOException {
    Path data = server.layout().data();
    server.files().write(data.resolve("pg_xact/%04X".formatted(nextXid >> 20)), new byte[8192]);
    server
        .helpers()
        .run(
            Tool.other("pg_resetwal"),
            List.of(server.settings().program("pg_resetwal"), "-x", "" + nextXid, "" + data),
            TestNode.LIMIT);
    // pg_resetwal leaves wal_level at minimal, with which no server starts in recovery.
    server.files().delete(server.layout().standbySignal());
    server
        .helpers()
        .run(
            Tool.other("single"),
            List.of(
                server.settings().program("postgres"),
                "--single",
                "-D",
                "" + data,
                "-c",
                "max_connections=10",
                "postgres"),
            TestNode.LIMIT);
  }

  private static void restart(TestNode node, int timeline, JobRunner.Step meanwhile)
      throws Exception {
    assertThat(FastShutdown.stop(node.engine.server(), TestNode.LIMIT)).isTrue();
    meanwhile.run();
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
  }
}
