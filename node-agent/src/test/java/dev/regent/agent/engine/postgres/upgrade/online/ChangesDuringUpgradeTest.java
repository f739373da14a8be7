package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestNode;
import java.sql.Connection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users do during an online upgrade either happens completely, or not at all. */
@Tag("process")
@Tag("upgrade-checks")
@Execution(ExecutionMode.SAME_THREAD)
class ChangesDuringUpgradeTest {
  private static final String SCHEMA =
      """
      CREATE TABLE sales (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE sales_1 PARTITION OF sales FOR VALUES FROM (1) TO (1000);
      INSERT INTO sales SELECT generate_series(1, 100);
      CREATE TABLE people (id int PRIMARY KEY, login text);
      CREATE UNIQUE INDEX logins ON people (login); CREATE INDEX obsolete ON people (login)
      """;

  @AutoClose private static CopiedNode pair;

  /** The upgrade begins while DROP INDEX CONCURRENTLY is waiting for a reader. */
  @BeforeAll
  static void replicate() throws Exception {
    pair =
        new CopiedNode(Integer.getInteger("regent.from", 14), Integer.getInteger("regent.to", 17));
    pair.onLive(SCHEMA);
    try (var threads = Executors.newCachedThreadPool();
        Connection reader = pair.node.client()) {
      reader.createStatement().execute("BEGIN; SELECT FROM people");
      Future<?> drop =
          threads.submit(() -> {
            pair.onLive("DROP INDEX CONCURRENTLY obsolete");
            return true;
          });
      awaitSession("wait_event = 'virtualxid'", drop);
      Future<?> copy =
          threads.submit(() -> {
            pair.replicate();
            return true;
          });
      awaitSession("query ~ 'track_activity_query_size'", copy);
      reader.createStatement().execute("COMMIT");
      drop.get();
      copy.get();
    }
  }

  private static void awaitSession(String condition, Future<?> work) throws Exception {
    RealisticDatabase database = RealisticDatabase.on(pair.node);
    String query =
        "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND " + condition;
    pair.copy
        .live()
        .waits()
        .until(
            () -> work.isDone() || !database.run(query).isBlank(),
            Duration.ofMillis(100),
            TestNode.LIMIT);
    assertThat(work).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE sales DETACH PARTITION sales_1 CONCURRENTLY",
        "drop index/**/concurrently logins",
        "CREATE UNIQUE INDEX CONCURRENTLY ON people (lower(login))"
      })
  void aRefusedStatementChangesNothing(String statement) throws Exception {
    RealisticDatabase database = RealisticDatabase.on(pair.node);
    Set<String> before = database.fingerprint();

    assertThatThrownBy(() -> pair.onLive(statement))
        .hasMessageContaining("not allowed during an online upgrade");

    assertThat(database.changesSince(before)).isEmpty();
    assertThat(pair.node.query("SELECT count(*) FROM sales")).isEqualTo("100");
  }

  @Test
  void temporaryTablesAndReindexingAreNoObstacle() throws Exception {
    pair.onLive(
        "CREATE TEMP TABLE mine (); ALTER TABLE mine ADD id int; CREATE INDEX ON mine (id)");
    pair.onLive("REINDEX INDEX CONCURRENTLY logins");

    assertThat(pair.obstacles()).isEmpty();
  }

  @Test
  void aLibraryThatTheOtherVersionLacksRefusesTheSwitch() throws Exception {
    pair.onLive("ALTER SYSTEM SET session_preload_libraries = added_later");
    String obstacles = pair.obstacles();
    pair.onLive("ALTER SYSTEM RESET session_preload_libraries");

    assertThat(obstacles).contains("cannot load the session_preload_libraries", "added_later");
  }
}
