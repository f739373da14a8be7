package dev.regent.agent.engine.postgres.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.linux.process.Memory;
import dev.regent.agent.tool.sizing.ServerMemory;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.LowerSettings;
import dev.regent.protocol.report.NodeReport.Warning;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the shared settings (M14 to M16) on one server. */
@Tag("process")
class SharedSettingsTest {
  private static final String RULES = "host all all 127.0.0.1/32 ";

  @Test
  void closingTheEngineWaitsForSettingsThatAreBeingApplied() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();

      a.engine.use(settings(Map.of("work_mem", "8MB")));
      a.engine.close();

      assertThat(SharedSettings.written(Layout.of(a.settings)).parameters())
          .containsEntry("work_mem", "8MB");
      assertThat(a.query("SHOW work_mem")).isEqualTo("8MB");
    }
  }

  @Test
  void settingsAreValidatedByTheServerAndThenAppliedAtOnce() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      assertThat(problems(a, "work_mem", "abc")).singleElement().asString().contains("work_mem");
      assertThat(problems(a, "no_such_thing", "1")).singleElement().asString().contains("no_such");
      assertThat(problems(a, "max_locks_per_transaction", "20")).isEmpty();
      assertThat(problems(a, "session_preload_libraries", "gone"))
          .singleElement()
          .asString()
          .contains("gone is not installed");
      assertThat(a.engine.problemsOf(rules(RULES + "scram-sha256")))
          .singleElement()
          .asString()
          .contains("line 1", "scram-sha256");
      assertThat(a.engine.problemsOf(rules("# nobody"))).hasSize(1);
      assertThat(a.query("SHOW work_mem")).isEqualTo("4MB");

      ServerSettings good = settings(Map.of("work_mem", "8MB", "max_locks_per_transaction", "150"));
      assertThat(a.engine.problemsOf(good)).isEmpty();
      String change =
          "max_locks_per_transaction from %s to 150"
              .formatted(a.query("SHOW max_locks_per_transaction"));
      a.engine.use(good);
      TestNode.await(() -> ask(a, "SHOW work_mem").equals("8MB"), "without a restart");
      TestNode.await(() -> pending(a).contains(change), "said");
      a.must(new Job.Restart(Revision.NONE));
      a.must(new Job.Start());
      assertThat(a.query("SHOW max_locks_per_transaction")).isEqualTo("150");
      TestNode.await(() -> pending(a).isEmpty(), "nothing waits any more");
      assertThat(a.engine.problemsOf(ServerSettings.NONE)).as("a reset that lowers it").isEmpty();
    }
  }

  @Test
  void limitsAreLoweredOnThePrimaryAndThenOnTheStandby() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.COPY);
      ServerSettings lower = settings(Map.of("max_locks_per_transaction", "20"));
      a.engine.use(lower);
      b.engine.use(lower);
      TestNode.await(() -> pending(a).endsWith(LowerSettings.NEED_PRIMARY_RESTART), "announced");
      TestNode.await(() -> isConfigured(b), "written on the standby");
      assertThat(pending(b)).as("a restart of the standby would not help yet").isEmpty();

      a.must(new Job.Restart(a.next()));
      assertThat(Layout.of(a.settings).standbySignal()).isSymbolicLink();
      a.must(new Job.Start());
      a.promote(3);
      b.follow(a, Remedy.NONE);
      TestNode.await(
          () -> pending(b).contains("to 20 at its next start"), "possible on the standby");
      b.must(new Job.Restart(b.next()));
      b.follow(a, Remedy.NONE);

      for (TestNode node : List.of(a, b)) {
        assertThat(node.query("SHOW max_locks_per_transaction")).isEqualTo("20");
        assertThat(pending(node)).isEmpty();
      }
    }
  }

  @Test
  void aLowerLimitThatPostgresRefusesLeavesTheServerAsItWas() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      restartWith(a, "2", 3);
      try (var admin = a.admin()) {
        admin.createStatement().execute("BEGIN; PREPARE TRANSACTION 'one'");
        admin.createStatement().execute("BEGIN; PREPARE TRANSACTION 'two'");
      }

      restartWith(a, "1", 4);

      assertThat(a.query("SHOW max_prepared_transactions")).isEqualTo("2");
      assertThat(a.query("SELECT count(*) FROM pg_prepared_xacts")).isEqualTo("2");
      TestNode.await(() -> pending(a).contains("from 2 to 1"), "still pending");
    }
  }

  private static void restartWith(TestNode node, String prepared, int timeline) {
    node.engine.use(settings(Map.of("max_prepared_transactions", prepared)));
    TestNode.await(() -> pending(node).contains("to " + prepared), "announced");
    node.must(new Job.Restart(node.next()));
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
  }

  private static boolean isConfigured(TestNode node) {
    return ask(
            node,
            "SELECT pending_restart::text FROM pg_settings"
                + " WHERE name = 'max_locks_per_transaction'")
        .equals("true");
  }

  @Test
  void valuesThatALaterFileOverridesAreReported() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Path data = a.settings.dataDirectory();
      Files.writeString(
          data.resolve("postgresql.conf"),
          "wal_keep_size = 7MB\nlogging_collector = no\nport = 1\njit = on\n",
          StandardOpenOption.APPEND);
      Files.writeString(
          data.resolve("postgresql.auto.conf"), "work_mem = 5MB\n", StandardOpenOption.APPEND);

      a.engine.use(settings(Map.of("shared_buffers", "32MB", "work_mem", "8MB", "jit", "off")));

      TestNode.await(() -> !warning(a, "local-override").isEmpty(), "the cluster's values");
      assertThat(warning(a, "local-override"))
          .contains("shared_buffers = '16MB' from node.conf", "work_mem = '5MB' from ALTER SYSTEM")
          .doesNotContain("jit");
      TestNode.await(() -> !warning(a, "ignored-settings").isEmpty(), "postgresql.conf");
      assertThat(warning(a, "ignored-settings"))
          .startsWith("wal_keep_size = '7MB' in " + data)
          .containsOnlyOnce("has no effect");

      a.engine.use(settings(Map.of("wal_keep_size", "7MB")));

      TestNode.await(
          () -> (warning(a, "local-override") + warning(a, "ignored-settings")).isEmpty(), "over");

      a.leaveToDatabase("shared_buffers");
      assertThat(afterRestart(a, Map.of())).as("default-shared-buffers").isEqualTo("24MB");
      assertThat(afterRestart(a, Map.of("shared_buffers", "32MB"))).isEqualTo("32MB");
    }
  }

  private static String afterRestart(TestNode node, Map<String, String> values) throws Exception {
    node.engine.use(settings(values));
    Layout layout = Layout.of(node.settings);
    String wanted = SharedSettings.text(settings(values));
    TestNode.await(() -> layout.sharedSettings().toFile().length() == wanted.length(), "written");
    node.must(new Job.Restart(Revision.NONE));
    node.must(new Job.Start());
    return node.query("SHOW shared_buffers");
  }

  private static String warning(TestNode node, String code) {
    return node.observe().warnings().stream()
        .filter(warning -> warning.code().equals(code))
        .map(warning -> warning.message())
        .findFirst()
        .orElse("");
  }

  @Test
  void whatWouldStopTheNextStartIsRefusedAndCanBeTakenBackWithoutAServer() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      assertThat(problems(a, "superuser_reserved_connections", "500").toString())
          .contains("leave none");
      assertThat(problems(a, "superuser_reserved_connections", "5")).isEmpty();
      assertThat(problems(a, "min_wal_size", "31MB").toString()).contains("at least 32MB");
      assertThat(problems(a, "max_wal_size", "31MB").toString()).contains("at least 32MB");
      assertThat(problems(a, "min_wal_size", "32MB")).isEmpty();
      assertThat(problems(a, "ssl", "on").toString()).contains("cannot read", "server.crt");
      assertThat(problems(a, "unix_socket_group", "nogroup").toString())
          .contains("not in the group");
      assertThat(problems(a, "unix_socket_group", "")).isEmpty();

      a.engine.use(settings(Map.of("work_mem", "8MB", "local_preload_libraries", "gone")));
      TestNode.await(
          () -> Layout.of(a.settings).sharedSettings().toFile().length() > 100, "written");
      a.must(new Job.Kill());
      TestNode.await(() -> new DataProcesses(Layout.of(a.settings)).left().isEmpty(), "ended");
      assertThat(problems(a, "local_preload_libraries", "gone")).as("work_mem is reset").isEmpty();
      assertThat(problems(a, "work_mem", "abc").toString()).contains("invalid value");
      assertThat(a.engine.problemsOf(rules(RULES + "trust")).toString()).contains("--maintenance");
    }
  }

  @Test
  void sharedMemoryHasToFitTheMachine() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.leaveToDatabase("shared_buffers");
      Memory memory = ServerMemory.of(Optional.empty());
      assertThat(problems(a, "shared_buffers", (memory.totalBytes() >> 10) + "kB").toString())
          .contains("more than half");
      assertThat(problems(a, "shared_buffers", "64MB")).isEmpty();
      String beyond = ((memory.hugePageBytes() >> 20) + 64) + "MB";
      assertThat(
              a.engine.problemsOf(settings(Map.of("huge_pages", "on", "shared_buffers", beyond))))
          .singleElement()
          .asString()
          .contains("vm.nr_hugepages");
    }
  }

  @Test
  void aPendingRestartTellsNoValueThatMayHoldAPassword() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.engine.use(settings(Map.of("shared_preload_libraries", "pg_stat_statements")));
      TestNode.await(() -> pending(a).contains("to pg_stat_statements"), "said");
      a.must(new Job.Restart(Revision.NONE));
      a.must(new Job.Start());
      a.engine.use(
          settings(
              Map.of(
                  "shared_preload_libraries",
                  "pg_stat_statements",
                  "pg_stat_statements.max",
                  "4711")));
      TestNode.await(() -> pending(a).contains("pg_stat_statements.max"), "said");
      assertThat(pending(a)).doesNotContain("4711");
    }
  }

  @Test
  void accessRulesOfTheWholeDatabaseTakeThePlaceOfTheNodes() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.client().close();
      assertThat(a.engine.problemsOf(rules(RULES + "reject"))).isEmpty();
      a.client().close();
      a.engine.use(rules(RULES + "reject"));
      TestNode.await(() -> !isAdmitted(a), "in force");
      a.engine.use(settings(Map.of()));
      TestNode.await(() -> isAdmitted(a), "the node's own again");
    }
  }

  private static List<String> problems(TestNode node, String name, String value) {
    return node.engine.problemsOf(settings(Map.of(name, value)));
  }

  private static ServerSettings settings(Map<String, String> parameters) {
    return new ServerSettings(Revision.NONE, new TreeMap<>(parameters), Optional.empty());
  }

  private static ServerSettings rules(String rules) {
    return new ServerSettings(Revision.NONE, new TreeMap<>(), Optional.of(rules));
  }

  private static String pending(TestNode node) {
    return node.observe().warnings().stream()
        .filter(warning -> warning.code().equals("pending-restart"))
        .map(Warning::message)
        .findFirst()
        .orElse("");
  }

  private static String ask(TestNode node, String query) {
    try {
      return node.query(query);
    } catch (SQLException notNow) {
      return "";
    }
  }

  /** Probes the server first, because a probe starts the checks. */
  private static boolean isAdmitted(TestNode node) {
    node.observe();
    try {
      node.client().close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }
}
