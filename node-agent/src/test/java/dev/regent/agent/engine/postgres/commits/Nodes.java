package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Steps that the tests of this package share. */
final class Nodes {
  static final String WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

  private Nodes() {}

  static void execute(TestNode node, String... statements) throws SQLException {
    try (Connection admin = node.admin()) {
      for (String statement : statements) {
        admin.createStatement().execute(statement);
      }
    }
  }

  static void awaitTrue(TestNode node, String query) {
    TestNode.await(
        () -> {
          try {
            return node.query(query).equals("t");
          } catch (SQLException failed) {
            throw new AssertionError(failed);
          }
        },
        query);
  }

  /** Subscribes to the table "rows", with further options, and returns when the stream runs. */
  static void subscribe(TestNode publisher, TestNode subscriber, String... options)
      throws SQLException {
    execute(publisher, "CREATE PUBLICATION p FOR TABLE rows");
    execute(
        subscriber,
        ("CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=%d dbname=postgres user=app"
                + " password=app' PUBLICATION p WITH (%s)")
            .formatted(
                publisher.endpoint.port(),
                Stream.concat(Stream.of("copy_data = false"), Stream.of(options))
                    .collect(Collectors.joining(", "))));
    awaitTrue(subscriber, "SELECT count(received_lsn) = 1 FROM pg_stat_subscription");
  }

  /** Starts a statement, and returns when its commit waits for a standby. */
  static Future<?> startWaiting(TestNode node, Callable<?> statement) {
    FutureTask<?> task = new FutureTask<>(statement);
    Thread.ofVirtual().start(task);
    awaitTrue(node, "SELECT count(*) = 1 " + WAITING);
    return task;
  }

  /** Kills only the postmaster, whose death ends the wait of the one process that waits. */
  static void killPostmasterOfWaiter(TestNode node) throws SQLException {
    long waiter = Long.parseLong(node.query("SELECT pid " + WAITING));
    ProcessHandle.of(waiter).flatMap(ProcessHandle::parent).orElseThrow().destroyForcibly();
  }

  static void signal(String name, String process) throws Exception {
    assertThat(new ProcessBuilder("kill", "-" + name, process).start().waitFor()).isZero();
  }

  static void lead(TestNode node, int timeline) {
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  static void restart(TestNode node, int timeline) {
    node.must(new Job.Restart(node.next()));
    node.must(new Job.Start());
    lead(node, timeline);
  }

  /** Compiles the commit library for the node's version, with further options and files. */
  static Path buildLibrary(TestNode node, String options) throws Exception {
    String major = Integer.toString(Versions.of(Layout.of(node.settings)));
    Path directory = node.root.resolve("built");
    ProcessBuilder build =
        new ProcessBuilder(
            "sh", "-c", "src/main/c/build \"$0\" $(uname -m) $1", directory.toString(), major);
    build.environment().put("CFLAGS", options);
    Process compiler = build.redirectErrorStream(true).start();
    String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(compiler.waitFor()).as(output).isZero();
    return directory.resolve(major).resolve(ShippedLibrary.FILE);
  }

  /** Runs a check once, and returns the node's warning with this code, or empty text. */
  static String warning(
      TestNode node, Function<ServerContext, PeriodicChecks.Check> check, WarningCode code)
      throws JobFailed, IOException {
    ServerContext server = node.engine.server();
    try (SqlSession session = server.sessions().fresh()) {
      check.apply(server).run(session);
    }
    return node.warning(code);
  }
}
