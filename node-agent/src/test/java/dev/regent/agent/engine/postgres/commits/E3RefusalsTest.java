package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A closed server and an outdated standby send their clients on to the next host. */
@Tag("process")
class E3RefusalsTest {
  private static final String ACCEPTED = "accepted";
  private static final String CANNOT_CONNECT_NOW = "57P03";
  private static final String REJECTED = "28000";
  private static final String WRONG_PASSWORD = "28P01";
  private static final String NO_DATABASE = "3D000";

  private static final Login APP = new Login("app", "app", "postgres");
  private static final Login BANNED = new Login("banned", "banned", "postgres");
  private static final Login NEW_PASSWORD = new Login("app", "new", "postgres");
  private static final Login NEW_ROLE = new Login("trusted", "unused", "postgres");
  private static final Login NEW_DATABASE = new Login("app", "app", "shop");

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("dev.regent.agent.engine.postgres.MajorVersionsTest#programs")
  void onlyARefusalThatAnotherNodeMayNotShareIsTemporary(Path programs) throws Exception {
    assumeThat(Programs.areIn(programs)).as("PostgreSQL in %s", programs).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a", "b"))) {
      TestNode primary = cluster.get(0);
      TestNode standby = cluster.get(1);
      primary.becomeFirstPrimary();
      standby.follow(primary, Remedy.NONE);
      addRules(primary);
      addRules(standby);
      assertFinalRefusals(primary);
      assertFinalRefusals(standby);

      assertClosed(standby, primary);
      assertLagging(standby, primary);
      assertDisconnected(standby);
    }
  }

  @Test
  void aServerWithoutTheLibraryIsClosedAllTheSame() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Path settings = a.settings.dataDirectory().resolve("postgresql.conf");
      Files.writeString(settings, "regent.protect_commits = off\n", StandardOpenOption.APPEND);
      Nodes.restart(a, 3);
      assertThat(APP.answerOf(a)).isEqualTo(ACCEPTED);
      a.must(new Job.Close());
      assertThat(APP.answerOf(a)).isEqualTo(REJECTED);
    }
  }

  private static void assertFinalRefusals(TestNode node) {
    assertThat(APP.answerOf(node)).isEqualTo(ACCEPTED);
    assertThat(BANNED.answerOf(node)).isEqualTo(REJECTED);
    NEW_PASSWORD.await(node, WRONG_PASSWORD);
    NEW_ROLE.await(node, REJECTED);
    NEW_DATABASE.await(node, NO_DATABASE);
  }

  private static void assertClosed(TestNode closed, TestNode open) throws Exception {
    closed.must(new Job.Close());
    assertThat(APP.answerOf(closed)).isEqualTo(CANNOT_CONNECT_NOW);
    assertThat(closed.settings.logFile()).content().contains("host \"127.0.0.1\", user \"app\"");
    assertThat(new Login(RolePasswords.REPLICATION_ROLE, "unused", "template1").answerOf(closed))
        .as("Regent's own roles get the original error")
        .isEqualTo(REJECTED);
    APP.assertReaches(closed, open);
    closed.must(new Job.Open());
    assertThat(APP.answerOf(closed)).isEqualTo(ACCEPTED);
  }

  private static void assertLagging(TestNode standby, TestNode primary) throws Exception {
    Nodes.execute(standby, "SELECT pg_wal_replay_pause()");
    // The replay may notice the pause only after one more record.
    primary.insert(1);
    Nodes.execute(primary, "CREATE ROLE trusted LOGIN", "CREATE DATABASE shop");
    NEW_DATABASE.await(standby, CANNOT_CONNECT_NOW);
    NEW_ROLE.assertReaches(standby, primary);
    NEW_DATABASE.assertReaches(standby, primary);
    Nodes.execute(primary, "ALTER ROLE app PASSWORD 'new'");
    NEW_PASSWORD.assertReaches(standby, primary);

    assertThat(APP.answerOf(standby)).isEqualTo(ACCEPTED);
    assertThat(BANNED.answerOf(standby)).isEqualTo(REJECTED);
    for (String role : RolePasswords.ROLES) {
      assertThat(new Login(role, "wrong", "postgres").answerOf(standby)).isEqualTo(WRONG_PASSWORD);
    }

    Nodes.execute(standby, "SELECT pg_wal_replay_resume()");
    APP.await(standby, WRONG_PASSWORD);
  }

  private static void assertDisconnected(TestNode standby) {
    standby.cut();
    standby.must(new Job.Start());
    standby.must(new Job.Open());
    assertThat(NEW_PASSWORD.answerOf(standby)).isEqualTo(ACCEPTED);
    assertThat(APP.answerOf(standby)).isEqualTo(CANNOT_CONNECT_NOW);
  }

  private static void addRules(TestNode node) throws IOException {
    Path file = Layout.of(node.settings).userRules();
    String rules = "host all banned all reject\nhost all trusted 127.0.0.1/32 trust\n";
    Files.writeString(file, rules + Files.readString(file));
    TestNode.await(
        () -> node.observe().acceptsClients() && BANNED.answerOf(node).equals(REJECTED),
        "the new rules are in force");
  }

  private record Login(String user, String password, String database) {
    /** Returns the SQLSTATE of the node's refusal, or {@link #ACCEPTED}. */
    String answerOf(TestNode node) {
      String url = "jdbc:postgresql://%s/%s?sslmode=disable".formatted(node.endpoint, database);
      try {
        DriverManager.getConnection(url, user, password).close();
        return ACCEPTED;
      } catch (SQLException refused) {
        return refused.getSQLState();
      }
    }

    /** For answers that depend on a standby's lag, which any new WAL record causes for a moment. */
    void await(TestNode node, String answer) {
      TestNode.await(() -> answerOf(node).equals(answer), this + " gets " + answer);
    }

    /** Uses the psql of the server's version, if its libpq is new enough to try the next host. */
    void assertReaches(TestNode first, TestNode second) throws Exception {
      assertThat(answerOf(first)).isEqualTo(CANNOT_CONNECT_NOW);
      Path programs =
          Versions.of(Layout.of(first.settings)) >= 14
              ? first.settings.binDirectory()
              : Programs.all().getLast();
      String hosts =
          "postgresql://%s:%s@%s,%s/%s"
              .formatted(user, password, first.endpoint, second.endpoint, database);
      Process psql =
          new ProcessBuilder(programs.resolve("psql").toString(), "-XAtwc", "SHOW port", hosts)
              .redirectErrorStream(true)
              .start();
      assertThat(new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo(second.endpoint.port() + "\n");
    }
  }
}
