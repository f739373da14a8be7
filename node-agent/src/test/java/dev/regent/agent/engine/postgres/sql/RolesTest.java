package dev.regent.agent.engine.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changing Regent's own roles does not lock Regent out. */
@Tag("process")
class RolesTest {
  @Test
  void changedRolesAreRepairedWhileTheAgentIsStillConnected() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.await(view -> view.status() == PostgresStatus.PRIMARY);
      AtomicBoolean isIn = new AtomicBoolean();
      a.engine.checks().add("the login", 1, _ -> isIn.set(true));
      a.await(_ -> isIn.get());
      try (Connection client = a.client()) {
        // Use one transaction. Otherwise the agent could repair and report a part before it sees
        // the rest.
        client.setAutoCommit(false);
        client.createStatement().execute("ALTER ROLE regent PASSWORD 'other'");
        client.createStatement().execute("ALTER ROLE regent_repl NOREPLICATION VALID UNTIL 'now'");
        client.createStatement().execute("DROP OWNED BY regent_rewind");
        client.createStatement().execute("DROP ROLE regent_rewind");
        client.commit();
      }
      TestNode.await(() -> isIn(a), "the password of the file");
      TestNode.await(() -> warnings(a).contains("Regent's roles were changed"), "said");
      assertThat(
              a.query(
                  "SELECT rolreplication AND has_function_privilege('regent_rewind',"
                      + " 'pg_read_binary_file(text)', 'EXECUTE')"
                      + " FROM pg_authid WHERE rolname = 'regent_repl'"))
          .isEqualTo("t");
    }
  }

  @Test
  void aRefusedAgentRepairsItsRolesThroughTheUnixSocket() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.must(new Job.Close());
      a.engine.close();
      String rules = Files.readString(Layout.of(a.settings).hba());
      try (Connection admin = a.admin()) {
        admin.createStatement().execute("ALTER ROLE regent NOSUPERUSER PASSWORD 'other'");
      }
      a.restartEngine();
      a.await(view -> view.status() == PostgresStatus.PRIMARY && view.consistent());
      assertThat(isIn(a)).isTrue();
      TestNode.await(() -> has(a, rules), "nobody else is let in any more");
    }
  }

  @Test
  void aPasswordThatClientsNormaliseHasTheVerifierThatPostgresWouldMake() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      for (int odd : List.of(0xFC, 0xA0, 0xAD, 0x308, 0xFB01, 0xFEFF)) {
        String password = "pa" + Character.toString(odd) + "ss";
        try (Connection admin = a.admin()) {
          admin.createStatement().execute("CREATE ROLE r%d PASSWORD '%s'".formatted(odd, password));
        }
        String verifier =
            a.query("SELECT rolpassword FROM pg_authid WHERE rolname = 'r%d'".formatted(odd));
        assertThat(Roles.isVerifierOf(password, verifier)).as("U+%04X", odd).isTrue();
      }
    }
  }

  /** S2: a candidate is judged by its position after it has stopped receiving WAL. */
  @Test
  void aStandbyThatRefusesItsAgentSaysSoAndIsNotTakenForCut() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.await(view -> view.status() == PostgresStatus.STANDBY);
      a.engine.close();
      try (Connection client = a.client()) {
        client.createStatement().execute("ALTER ROLE regent PASSWORD 'other'");
      }
      TestNode.await(() -> !isIn(b), "the standby has it too");
      b.cut();
      assertThat(b.observe().cut()).isPresent();
      try (Connection client = b.client()) {
        client
            .createStatement()
            .execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'regent'");
      }
      TestNode.await(() -> warnings(b).contains("compare the password files"), "said");
      assertThat(b.view().status()).isEqualTo(PostgresStatus.STANDBY);
      assertThat(b.observe().cut()).isEmpty();
    }
  }

  private static boolean has(TestNode node, String rules) {
    try {
      return Files.readString(Layout.of(node.settings).hba()).equals(rules);
    } catch (IOException failed) {
      throw new AssertionError(failed);
    }
  }

  private static String warnings(TestNode node) {
    return node.observe().warnings().stream().map(Warning::toString).toList().toString();
  }

  private static boolean isIn(TestNode node) {
    node.observe();
    try {
      node.admin().close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }
}
