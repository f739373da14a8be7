package dev.regent.agent.engine.postgres.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how Regent handles settings that an operator gives PostgreSQL directly. */
@Tag("process")
class ServerSettingsTest {
  /**
   * Each line has the first and the last version that know a setting, its name, and a harmful
   * value.
   */
  private static final List<Bad> BAD =
      Stream.of(
              "13 99 recovery_target immediate",
              "13 99 recovery_target_lsn 0/1",
              "13 99 recovery_target_name gone",
              "13 99 recovery_target_time 2020-01-01",
              "13 99 recovery_target_xid 1000",
              "13 99 recovery_target_timeline current",
              "13 99 recovery_target_action shutdown",
              "13 99 recovery_target_inclusive off",
              "13 15 promote_trigger_file /etc/hostname",
              "13 99 restart_after_crash on",
              "13 99 hot_standby off",
              "13 99 recovery_min_apply_delay 5min",
              "13 99 fsync off",
              "13 99 full_page_writes off",
              "13 99 data_sync_retry on",
              "13 99 zero_damaged_pages on",
              "13 99 ignore_checksum_failure on",
              "13 99 ignore_invalid_pages on",
              "13 99 wal_consistency_checking all",
              "13 99 wal_log_hints off",
              "13 99 wal_receiver_status_interval 0",
              "13 99 pre_auth_delay 10",
              "13 99 post_auth_delay 10",
              "13 16 db_user_namespace on",
              "13 13 track_activities off",
              "17 99 allow_alter_system off",
              "18 99 idle_replication_slot_timeout 1min",
              "19 99 wal_sender_shutdown_timeout 0",
              "13 99 wal_level minimal",
              "13 99 max_wal_senders 0",
              "13 99 max_replication_slots 0",
              "13 99 max_connections 5",
              "13 99 max_worker_processes 0",
              "13 99 port 1",
              "13 99 listen_addresses 10.0.0.1",
              "13 99 unix_socket_directories /gone",
              "13 99 hba_file /gone",
              "13 99 primary_conninfo host=gone",
              "13 99 synchronous_standby_names *",
              "13 99 default_transaction_isolation serializable",
              "13 99 default_transaction_read_only on",
              "13 99 session_preload_libraries gone",
              "13 99 exit_on_error on",
              "13 99 statement_timeout 1ms",
              "13 99 idle_in_transaction_session_timeout 1ms",
              "14 99 idle_session_timeout 100ms",
              "17 99 transaction_timeout 200ms",
              "13 99 log_statement all",
              "13 99 log_duration on",
              "13 99 log_min_duration_statement 0",
              "13 99 log_replication_commands on")
          .map(Bad::of)
          .toList();

  private record Bad(int first, int last, String name, String value) {
    static Bad of(String line) {
      String[] words = line.split(" ", 4);
      return new Bad(Integer.parseInt(words[0]), Integer.parseInt(words[1]), words[2], words[3]);
    }
  }

  static List<Path> programs() {
    return Programs.all();
  }

  @ParameterizedTest
  @MethodSource("programs")
  void aServerWithEveryBadSettingAtOnceStartsAnswersAndKeepsThePromises(Path programs)
      throws Exception {
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.must(new Job.Kill());
      int major = Versions.of(Layout.of(a.settings));
      List<Bad> bad =
          BAD.stream().filter(one -> major >= one.first() && major <= one.last()).toList();
      alter(a, bad.stream().map(one -> one.name() + " = '" + one.value() + "'").toList());
      long before = Files.size(a.settings.logFile());

      a.must(new Job.Start());
      assertThat(a.view().status()).isEqualTo(PostgresStatus.STANDBY);
      a.promote(3);
      assertThat(a.view().status()).isEqualTo(PostgresStatus.PRIMARY);
      Map<String, String> fixed = ServerParameters.fixed(major);
      assertThat(bad).extracting(Bad::name).containsAll(fixed.keySet());
      try (SqlSession fresh = new Sessions(a.settings).fresh()) {
        for (Map.Entry<String, String> one : fixed.entrySet()) {
          assertThat(fresh.value("SELECT setting FROM pg_settings WHERE name = ?", one.getKey()))
              .as(one.getKey())
              .isEqualTo(one.getValue());
        }
        assertThat(fresh.value("SHOW wal_level")).isEqualTo("replica");
      }
      TestNode.await(() -> warnings(a).contains("settings"), "said");
      assertThat(warnings(a)).contains(fixed.keySet());
      assertThat(Files.readString(a.settings.logFile()).substring((int) before))
          .as("a log of statements is about people's")
          .doesNotContain("pg_is_in_recovery");
    }
  }

  @Test
  @Tag("versions")
  void aLoginThatTheServersTransactionTimeoutEndsIsRepeated() throws Exception {
    assumeThat(Programs.areIn(Programs.of(18))).isTrue();
    try (TestCluster cluster = new TestCluster(Programs.of(18), "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Sessions sessions = new Sessions(a.settings);
      try (SqlSession holder = sessions.fresh().answerWithin(TestNode.LIMIT)) {
        holder.run("SET statement_timeout = 0");
        holder.run("ALTER SYSTEM SET transaction_timeout = '300ms'");
        String loaded = holder.value("SELECT pg_conf_load_time()");
        holder.run("SELECT pg_reload_conf()");
        Waits waits = a.engine.server().waits();
        Duration step = Duration.ofMillis(10);
        assertThat(
                waits.until(
                    () -> holder.isTrue("SELECT pg_conf_load_time() > ?", loaded),
                    step,
                    TestNode.LIMIT))
            .isTrue();
        holder.run("BEGIN; LOCK pg_authid");

        FutureTask<SqlSession> login = new FutureTask<>(sessions::fresh);
        Thread.ofPlatform().start(login);
        assertThat(
                waits.until(
                    () ->
                        Files.readString(a.settings.logFile())
                            .contains("due to transaction timeout"),
                    step,
                    TestNode.LIMIT))
            .isTrue();
        holder.run("COMMIT");

        try (SqlSession session = login.get()) {
          assertThat(session.value("SHOW transaction_timeout")).isEqualTo("0");
        }
      }
    }
  }

  @Test
  void aSettingThatIsUnsafeOrBreaksTheNextStartIsNamedWithItsLine() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      TestFiles.give(Files.writeString(a.settings.logFile(), ""));
      Files.setPosixFilePermissions(
          a.settings.logFile(), PosixFilePermissions.fromString("rw-r--r--"));
      a.becomeFirstPrimary();
      assertThat(Files.getPosixFilePermissions(a.settings.logFile()))
          .as("the log may have passwords")
          .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
      assertThat(a.query("SHOW tcp_user_timeout")).as("clients may read slowly").isEqualTo("0");
      try (Connection client = a.client()) {
        client.createStatement().execute("ALTER SYSTEM SET synchronous_commit = off");
      }
      Path file = a.settings.dataDirectory().resolve("postgresql.conf");
      Files.writeString(file, "\nwork_memory = 1GB\n", StandardOpenOption.APPEND);
      TestNode.await(() -> warnings(a).contains("server has off (ALTER SYSTEM RESET"), "named");
      TestNode.await(() -> warnings(a).contains("work_memory (" + file), "named");
    }
  }

  @Test
  void aStandbyWithLessThanItsPrimaryIsStartedAgainWithEnough() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      String options = RegentSettings.ofWalSender(b.settings);
      assertThat(Files.readString(Layout.of(b.settings).dynamic())).contains(options);
      assertThat(asWalSender(a, options, "SHOW tcp_user_timeout")).isEqualTo("3000");
      assertThat(asWalSender(a, options, "SHOW wal_sender_timeout")).isEqualTo("6s");
      assertThat(asWalSender(a, options, "SHOW tcp_keepalives_idle")).isEqualTo("2");
      assertThat(
              a.query(
                  "SELECT count(*) FROM pg_settings WHERE name ~ 'keepalives'"
                      + " AND source <> 'default'"))
          .as("ordinary clients keep the system's keepalives")
          .isEqualTo("0");
      try (SqlSession peer = new Sessions(b.settings).remote(a.endpoint)) {
        assertThat(peer.value("SHOW tcp_keepalives_idle")).isEqualTo("2");
      }
      startWithConnections(a, 3, 60);
      TestNode.await(() -> !b.observe().postgres().status().answers(), "stopped by a look");
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SHOW max_connections")).isEqualTo("60");

      b.must(new Job.Kill());
      startWithConnections(a, 4, 70);
      startWithConnections(a, 5, 70);
      var follow = new Job.Follow(a.upstream(), Remedy.NONE, true);
      TestNode.await(() -> b.run(follow) instanceof JobResult.Done, "the job stops it itself");
      assertThat(b.query("SHOW max_connections")).isEqualTo("70");
    }
  }

  private static void startWithConnections(TestNode primary, int timeline, int connections)
      throws IOException {
    primary.must(new Job.Kill());
    alter(primary, List.of("max_connections = " + connections));
    primary.must(new Job.Start());
    primary.promote(timeline);
    primary.sync(SyncRule.NONE);
    primary.must(new Job.Open());
  }

  /** Runs a command over a replication connection, as a WAL receiver does. */
  private static String asWalSender(TestNode node, String options, String command)
      throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", RolePasswords.REPLICATION_ROLE);
    properties.setProperty("password", node.settings.secrets().replication());
    properties.setProperty("replication", "true");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "13");
    properties.setProperty("options", options);
    String url = "jdbc:postgresql://127.0.0.1:" + node.endpoint.port() + "/?sslmode=disable";
    try (Connection connection = DriverManager.getConnection(url, properties);
        var rows = connection.createStatement().executeQuery(command)) {
      rows.next();
      return rows.getString(1);
    }
  }

  private static void alter(TestNode node, List<String> lines) throws IOException {
    Files.writeString(auto(node), String.join("\n", lines) + "\n", StandardOpenOption.APPEND);
  }

  private static Path auto(TestNode node) {
    return node.settings.dataDirectory().resolve("postgresql.auto.conf");
  }

  private static String warnings(TestNode node) {
    return node.observe().warnings().stream().map(Warning::toString).toList().toString();
  }
}
