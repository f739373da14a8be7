package dev.regent.agent.service.health;

import static dev.regent.protocol.report.WarningCode.CONNECTIONS_FAILING;
import static dev.regent.protocol.report.WarningCode.NEW_SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** New sessions that fail are reported whatever the cause, but not every cause is a fault (Q12). */
@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SessionProbeTest {
  private TestCluster cluster;
  private TestNode node;
  private SessionProbe probe;

  @BeforeAll
  void start() throws Exception {
    cluster = new TestCluster("a");
    node = cluster.get(0);
    node.becomeFirstPrimary();
  }

  @BeforeEach
  void newProbe() {
    probe = new SessionProbe(node.engine.server(), () -> Optional.of(PostgresStatus.PRIMARY));
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aPostmasterThatCannotForkIsReportedWithItsOwnWords() throws Exception {
    limitProcesses("1");
    try {
      assertThat(awaitWarning(CONNECTIONS_FAILING))
          .containsPattern("have failed for \\d+ s: could not fork new process");
      assertThat(probe.hasFault()).isFalse();
    } finally {
      limitProcesses("$(ulimit -Hu)");
    }
    assertRecovered();
  }

  @Test
  void connectionsThatOnlySuperusersMayUseDoNotCount() throws Exception {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("ALTER ROLE app NOSUPERUSER");
    }
    List<Connection> clients = new ArrayList<>();
    try {
      takeAll(clients);
      assertThat(awaitWarning(CONNECTIONS_FAILING)).contains("all of max_connections (20)");
      assertThat(probe.hasFault()).isFalse();
      clients.removeLast().close();
      TestNode.await(() -> probed(CONNECTIONS_FAILING).isEmpty(), "one connection is enough");
    } finally {
      for (Connection client : clients) {
        client.close();
      }
    }
  }

  @Test
  void aMissingLibraryIsAFaultOfTheServer() throws Exception {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("ALTER ROLE regent SET session_preload_libraries = missing");
      try {
        assertThat(awaitWarning(NEW_SESSIONS)).contains("missing");
        assertThat(probe.hasFault()).isTrue();
        assertThat(probed(CONNECTIONS_FAILING)).isEmpty();
      } finally {
        admin.createStatement().execute("ALTER ROLE regent RESET session_preload_libraries");
      }
    }
    assertRecovered();
  }

  @Test
  void aSlowLoginIsNoFailure() throws Exception {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("BEGIN; LOCK pg_db_role_setting");
      Thread login = Thread.ofVirtual().start(probe::probe);
      admin
          .createStatement()
          .execute(
              """
              DO $$ BEGIN
                WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP
                  PERFORM pg_sleep(0.01);
                END LOOP;
              END $$; SELECT pg_sleep(1.5); COMMIT
              """);
      login.join();
    }
    assertThat(probe.failingFor()).isZero();
  }

  /** Three of the 20 are reserved. Backends of earlier sessions may still be exiting. */
  private void takeAll(List<Connection> clients) {
    TestNode.await(
        () -> {
          try {
            clients.add(node.client());
            return false;
          } catch (SQLException full) {
            assertThat(full.getSQLState()).isEqualTo("53300");
            return clients.size() == 17;
          }
        },
        "all connections are taken");
  }

  private void limitProcesses(String limit) throws Exception {
    long postmaster = node.engine.server().processes().postmaster().orElseThrow().pid();
    String command =
        "setpriv --reuid=postgres --regid=postgres --init-groups prlimit --pid %d --nproc=%s:"
            .formatted(postmaster, limit);
    assertThat(new ProcessBuilder("bash", "-c", command).inheritIO().start().waitFor()).isZero();
  }

  private void assertRecovered() {
    assertThat(probed(CONNECTIONS_FAILING) + probed(NEW_SESSIONS)).isEmpty();
    assertThat(probe.failingFor()).isZero();
  }

  private String awaitWarning(WarningCode code) {
    TestNode.await(() -> !probed(code).isEmpty(), "the warning " + code);
    return node.warning(code);
  }

  private String probed(WarningCode code) {
    probe.probe();
    return node.warning(code);
  }
}
