package dev.regent.agent.engine.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that answers with errors stays in service, and Regent needs no database postgres. */
@Tag("process")
class R9ErrorsTest {
  private static final String END_SESSIONS =
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'regent'";

  @Test
  void failsOverAndRewindsWithoutTheDatabasePostgres() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      startWithShop(a);
      b.follow(a, Remedy.NONE);
      run(a, "DROP DATABASE postgres WITH (FORCE)");
      awaitWarning(a, WarningCode.POSTGRES_DATABASE, "CREATE DATABASE postgres");
      awaitSessionsIn(MaintenanceDatabase.SUBSTITUTE, a, b);
      run(a, "CREATE DATABASE another");

      b.restartEngine();
      b.cut();
      run(a, "CREATE TABLE diverged ()");
      a.must(new Job.Kill());
      b.promote(3);
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      a.restartEngine();
      a.follow(b, Remedy.REWIND);
      assertThat(a.observe().warnings()).noneMatch(one -> one.is(WarningCode.REWIND_FAILED));
      assertThat(ask(a, "SELECT to_regclass('diverged') IS NULL")).isEqualTo("t");

      run(b, "CREATE DATABASE postgres");
      awaitSessionsIn(MaintenanceDatabase.USUAL, a, b);
      assertThat(b.observe().warnings())
          .noneMatch(one -> one.is(WarningCode.POSTGRES_DATABASE) || one.is(WarningCode.ROLES));
      run(b, "DROP DATABASE " + MaintenanceDatabase.SUBSTITUTE);
    }
  }

  @Test
  void repairsItsRoleAndMovesItsSlotWhileTheDatabaseIsClosedOrInvalid() throws Exception {
    try (TestCluster cluster = new TestCluster(Programs.chosen(), "logical", List.of("a"))) {
      TestNode a = cluster.get(0);
      startWithShop(a);
      awaitAnchorIn(a, MaintenanceDatabase.USUAL);
      run(a, "ALTER DATABASE postgres ALLOW_CONNECTIONS false");
      awaitWarning(a, WarningCode.POSTGRES_DATABASE, "ALLOW_CONNECTIONS true");
      awaitAnchorIn(a, MaintenanceDatabase.SUBSTITUTE);

      run(a, "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'postgres'");
      awaitWarning(a, WarningCode.POSTGRES_DATABASE, "DROP DATABASE postgres");
      run(a, "ALTER ROLE regent NOLOGIN", END_SESSIONS);
      a.restartEngine();
      awaitAsPrimary(a, () -> a.observe().postgres().consistent(), "the role is repaired");
    }
  }

  @Test
  void aPrimaryThatOnlyAnswersWithErrorsStaysThePrimaryAndTheStatusSaysSo() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      startWithShop(a);
      try (Connection locker = connect(a)) {
        locker.createStatement().execute("BEGIN; LOCK pg_authid");
        awaitWarning(a, WarningCode.NOT_MONITORED, "timeout");
      }
      awaitAsPrimary(a, () -> !warns(a, WarningCode.NOT_MONITORED, ""), "the warning ends");

      run(a, "UPDATE pg_database SET datallowconn = false WHERE datname <> 'shop'", END_SESSIONS);
      awaitWarning(a, WarningCode.NOT_MONITORED, "not currently accepting connections");
      a.restartEngine();
      awaitWarning(a, WarningCode.NOT_MONITORED, "not currently accepting connections");
    }
  }

  private static void startWithShop(TestNode node) throws SQLException {
    node.becomeFirstPrimary();
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("CREATE DATABASE shop");
    }
    node.await(view -> view.status() == PostgresStatus.PRIMARY);
  }

  /** Under load, a login can time out, so one silent check in a row is tolerated. */
  private static void awaitAsPrimary(TestNode node, BooleanSupplier condition, String what) {
    TestNode.await(
        () -> {
          if (node.view().status() != PostgresStatus.PRIMARY) {
            assertThat(node.view().status()).isEqualTo(PostgresStatus.PRIMARY);
          }
          return condition.getAsBoolean();
        },
        what);
  }

  private static void awaitWarning(TestNode node, WarningCode code, String text) {
    awaitAsPrimary(node, () -> warns(node, code, text), code + " with " + text);
  }

  private static boolean warns(TestNode node, WarningCode code, String text) {
    return node.observe().warnings().stream()
        .anyMatch(warning -> warning.is(code) && warning.message().contains(text));
  }

  private static void awaitSessionsIn(String database, TestNode one, TestNode other) {
    String query =
        "SELECT string_agg(DISTINCT datname, ',') FROM pg_stat_activity WHERE usename = 'regent'";
    TestNode.await(
        () -> {
          var _ = List.of(one.view(), other.view());
          return database.equals(ask(one, query)) && database.equals(ask(other, query));
        },
        "all of Regent's sessions are in " + database);
  }

  private static void awaitAnchorIn(TestNode node, String database) {
    String query = "SELECT string_agg(database, ',') FROM pg_replication_slots";
    node.await(_ -> database.equals(ask(node, query)));
  }

  private static void run(TestNode node, String... statements) throws SQLException {
    try (Connection client = connect(node)) {
      for (String statement : statements) {
        client.createStatement().execute(statement);
      }
    }
  }

  private static String ask(TestNode node, String query) {
    try (Connection client = connect(node);
        var result = client.createStatement().executeQuery(query)) {
      result.next();
      return String.valueOf(result.getString(1));
    } catch (SQLException failed) {
      throw new AssertionError(failed);
    }
  }

  private static Connection connect(TestNode node) throws SQLException {
    return DriverManager.getConnection(
        Quote.jdbcUrl(node.endpoint, "shop") + "?sslmode=disable", "app", "app");
  }
}
