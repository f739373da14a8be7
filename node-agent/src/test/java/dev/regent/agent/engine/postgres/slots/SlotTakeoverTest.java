package dev.regent.agent.engine.postgres.slots;

import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.SLOTS;
import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.changes;
import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.knows;
import static dev.regent.agent.engine.postgres.slots.SlotFailoverTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.MajorVersionsTest;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot either survives a role change without a gap, or is named before and after it. */
@Tag("process")
@Tag("slots")
class SlotTakeoverTest {
  static final String CREATE = "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')";

  /** A primary and its standby. */
  record Pair(TestCluster cluster, TestNode a, TestNode b) implements AutoCloseable {
    static Pair of(Path programs) throws Exception {
      TestCluster cluster = new TestCluster(programs, "logical", List.of("a", "b"));
      return new Pair(cluster, cluster.get(0), cluster.get(1));
    }

    void startWith(String slot) throws SQLException {
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.query(slot);
      a.insert(1);
      until(() -> knows(b, 1), a, b, "b has seen the slot");
    }

    void awaitWarning(TestNode node, WarningCode code, String text) {
      until(() -> warning(node, code).contains(text), a, b, code + " says " + text);
    }

    void awaitNoWarning(TestNode node, WarningCode code) {
      until(() -> warning(node, code).isEmpty(), a, b, code + " ends");
    }

    @Override
    public void close() throws IOException {
      cluster.close();
    }
  }

  @Test
  void aSwitchoverBringsExactlyTheSlotsOfItsLastMoment() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE.replace("cdc", "dropped"));
      TestNode a = pair.a();
      TestNode b = pair.b();
      a.query("SELECT pg_drop_replication_slot('dropped')");
      a.query(CREATE);
      a.insert(2);
      assertThat(changes(a)).contains("id[integer]:2");
      a.insert(3);
      String url =
          "jdbc:postgresql://"
              + b.endpoint
              + "/postgres?replication=database&preferQueryMode=simple"
              + "&assumeMinServerVersion=13";

      try (Connection waiting = DriverManager.getConnection(url, "app", "app")) {
        assertThat(waiting.isValid(0)).isTrue();
        MajorVersionsTest.switchOver(a, b, 3);
        assertThat(waiting.isValid(0)).isFalse();
      }

      assertThat(b.query(SLOTS)).isEqualTo("cdc");
      assertThat(changes(b)).contains("id[integer]:3").doesNotContain("id[integer]:2");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailoverKeepsASlotThatTheStandbysAgentHasNeverSeen(boolean isBySql) throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      TestNode a = pair.a();
      TestNode b = pair.b();
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      until(() -> knows(b, 0), a, b, "b is ready to take over slots");
      a.sync(new SyncRule(1, List.of(b.id)));
      String url =
          "jdbc:postgresql://%s/postgres?preferQueryMode=simple&assumeMinServerVersion=13%s"
              .formatted(a.endpoint, isBySql ? "" : "&replication=database");
      String create = isBySql ? CREATE : "CREATE_REPLICATION_SLOT cdc LOGICAL test_decoding";
      try (Connection client = DriverManager.getConnection(url, "app", "app")) {
        client.createStatement().execute(create);
        client.createStatement().execute(create.replace("cdc", "dropped"));
        a.insert(1);
        client
            .createStatement()
            .execute(
                isBySql
                    ? "SELECT pg_drop_replication_slot('dropped')"
                    : "DROP_REPLICATION_SLOT dropped");
      }
      assertThat(knows(b, 0)).isTrue();

      failOver(a, b, 3);

      assertThat(b.query(SLOTS)).isEqualTo("cdc");
      assertThat(changes(b)).contains("id[integer]:1");
    }
  }

  @Test
  void aSlotThatIsBehindSurvivesAFailoverToARewoundNode() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE);
      TestNode a = pair.a();
      TestNode b = pair.b();
      b.cut();
      a.insert(7);
      failOver(a, b, 3);
      run(b, "SELECT pg_switch_wal()", "INSERT INTO rows VALUES (2)", "CHECKPOINT");

      a.follow(b, Remedy.REWIND);
      assertThat(warning(a, WarningCode.SLOTS_AT_RISK)).isEmpty();
      failOver(b, a, 4);

      assertThat(changes(a)).contains("id[integer]:1", "id[integer]:2").doesNotContain(":7");
    }
  }

  @Test
  void aSlotThatANewCopyCannotServeIsNamedUntilTheOperatorHasSeenIt() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE);
      TestNode a = pair.a();
      TestNode b = pair.b();
      a.query(CREATE.replace("cdc", "prompt"));
      a.query("SELECT pg_create_physical_replication_slot('archive', true)");
      a.query("SELECT pg_create_physical_replication_slot('unused')");

      b.must(
          new Job.Reinitialize(
              b.next(), new Job.Follow(a.upstream(), Remedy.COPY, true), Optional.empty()));
      assertThat(warning(b, WarningCode.SLOTS_AT_RISK)).contains("cdc, prompt (the consumer needs");
      a.query("SELECT pg_replication_slot_advance('prompt', pg_current_wal_lsn())");
      pair.awaitWarning(b, WarningCode.SLOTS_AT_RISK, "archive, cdc (the consumer needs");
      assertThat(warning(b, WarningCode.SLOTS_AT_RISK))
          .contains("unused (")
          .doesNotContain("prompt");

      MajorVersionsTest.switchOver(a, b, 3);
      assertThat(b.query(SLOTS)).isEqualTo("archive,prompt");
      b.query(CREATE);
      b.restartEngine();
      pair.awaitWarning(b, WarningCode.SLOTS_MISSING, ": cdc (");

      Files.delete(new SlotWarnings(b.engine.server()).lostFile());
      until(() -> warning(b, WarningCode.SLOTS_MISSING).isEmpty(), a, b, "the warning ends");
    }
  }

  @Test
  void aStandbyNamesTheSlotsForWhichItLacksThePluginOrTheRoom() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE);
      TestNode b = pair.b();
      b.query(
          "SELECT pg_create_physical_replication_slot('own_' || n) FROM generate_series(1, 8) n");
      pair.awaitWarning(b, WarningCode.SLOTS_AT_RISK, "cdc (max_replication_slots");

      run(b, "ALTER SYSTEM SET dynamic_library_path = '" + b.root + "'", "SELECT pg_reload_conf()");
      pair.awaitWarning(b, WarningCode.SLOTS_AT_RISK, "cdc (this node cannot load");

      failOver(pair.a(), b, 3);
      assertThat(warning(b, WarningCode.SLOTS_MISSING)).contains("cdc (");
    }
  }

  @Test
  void aStandbyNamesASlotWhosePluginItDoesNotAllow() throws Exception {
    try (Pair pair = Pair.of(Programs.of(18))) {
      pair.startWith(CREATE);
      TestNode b = pair.b();
      assertThat(warning(b, WarningCode.SLOTS_AT_RISK)).isEmpty();

      run(b, "ALTER SYSTEM SET output_plugin_libraries = pgoutput", "SELECT pg_reload_conf()");

      pair.awaitWarning(b, WarningCode.SLOTS_AT_RISK, "cdc (output_plugin_libraries");
    }
  }

  @Test
  void anInvalidatedSlotIsNamedBeforeAndAfterAFailover() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE);
      TestNode a = pair.a();
      run(
          a,
          "ALTER SYSTEM SET max_slot_wal_keep_size = '32MB'",
          "ALTER SYSTEM SET wal_keep_size = 0");
      a.must(new Job.Reload(a.next()));
      for (int row = 2; row < 6; row++) {
        run(a, "SELECT pg_switch_wal()", "INSERT INTO rows VALUES (" + row + ")");
      }
      until(() -> pair.b().query("SELECT count(*) FROM rows").equals("5"), a, a, "b has all rows");
      run(a, "CHECKPOINT");

      pair.awaitWarning(a, WarningCode.SLOTS_INVALIDATED, ": cdc (wal_removed).");
      pair.awaitWarning(pair.b(), WarningCode.SLOTS_AT_RISK, "cdc (invalidated");
      failOver(a, pair.b(), 3);
      assertThat(warning(pair.b(), WarningCode.SLOTS_MISSING)).contains("cdc (invalidated");
    }
  }

  @Test
  void aServerThatWasPromotedByHandGetsItsSlotsBeforeItOpens() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      pair.startWith(CREATE);
      TestNode b = pair.b();
      b.cut();
      b.must(new Job.Close());
      b.query("SELECT pg_promote()");

      b.must(new Job.Open());

      assertThat(b.query(SLOTS)).isEqualTo("cdc");
      b.sync(SyncRule.NONE);
      assertThat(changes(b)).contains("id[integer]:1");
    }
  }

  @Test
  void aPrimaryNamesTheSlotsThatARestoredDirectoryLacks() throws Exception {
    try (Pair pair = Pair.of(Programs.chosen())) {
      TestNode a = pair.a();
      a.becomeFirstPrimary();
      a.query(CREATE);
      ServerContext server = a.engine.server();
      until(() -> SlotNotes.read(server.layout()).hasLogical(), a, a, "a has seen the slot");
      a.must(new Job.Kill());
      for (Path slot : server.files().list(server.layout().data().resolve("pg_replslot"))) {
        server.files().deleteTree(slot);
      }

      a.must(new Job.Start());
      a.promote(3);

      assertThat(warning(a, WarningCode.SLOTS_MISSING)).contains("cdc (the data directory was");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {17, 18})
  void aFailoverSlotWaitsForExactlyTheSynchronousStandbys(int major) throws Exception {
    assumeThat(Programs.areIn(Programs.of(major))).isTrue();
    try (Pair pair = Pair.of(Programs.of(major))) {
      pair.startWith(CREATE.replace(")", ", failover => true)"));
      TestNode a = pair.a();
      TestNode b = pair.b();
      MajorVersionsTest.switchOver(a, b, 3);
      b.sync(new SyncRule(1, List.of(a.id)));
      assertThat(changes(b)).contains("id[integer]:1");

      a.cut();
      run(b, "SET synchronous_commit = local", "INSERT INTO rows VALUES (2)");
      FutureTask<String> consumer = new FutureTask<>(() -> changes(b));
      Thread.ofVirtual().start(consumer);
      String waits = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
      until(() -> consumer.isDone() || b.query(waits).equals("1"), b, b, "the consumer has asked");
      assertThat(consumer).isNotDone();
      b.sync(SyncRule.NONE);
      assertThat(consumer.get(1, TimeUnit.MINUTES)).contains("id[integer]:2");
    }
  }

  static void failOver(TestNode from, TestNode to, int timeline) {
    from.must(new Job.Kill());
    to.cut();
    to.promote(timeline);
    to.sync(SyncRule.NONE);
    to.must(new Job.Open());
  }

  static void run(TestNode node, String... statements) throws SQLException {
    try (Connection admin = node.admin()) {
      for (String statement : statements) {
        admin.createStatement().execute(statement);
      }
    }
  }

  static String warning(TestNode node, WarningCode code) {
    return node.engine.warnings().now().stream()
        .filter(warning -> warning.is(code))
        .map(Warning::message)
        .collect(Collectors.joining());
  }
}
