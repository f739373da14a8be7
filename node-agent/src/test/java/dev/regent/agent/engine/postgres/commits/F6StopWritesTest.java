package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.PGConnection;

/** With the commit library, a stop of writes holds for every transaction and is not reported. */
@Tag("process")
class F6StopWritesTest {
  private static final String READ_ONLY = "default_transaction_read_only";
  private static final String WRITE = "CREATE TEMPORARY TABLE IF NOT EXISTS own ()";

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("dev.regent.agent.engine.postgres.MajorVersionsTest#programs")
  void onlyASessionThatChangesItsDefaultWritesDuringAStop(Path programs) throws Exception {
    assumeThat(Programs.areIn(programs)).as("PostgreSQL in %s", programs).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode node = cluster.get(0);
      node.becomeFirstPrimary();
      boolean reports = Versions.of(Layout.of(node.settings)) >= 14;
      try (Connection early = connect(node)) {
        set(node, early, "on");
        try (Connection late = connect(node)) {
          assertStopped(early);
          assertStopped(late);
          run(late, "SET %s = off".formatted(READ_ONLY), WRITE, "SET %s = on".formatted(READ_ONLY));
          assertThat(reported(late)).as("its own choice").isEqualTo(reports ? "on" : "null");
          set(node, early, "off");
          run(early, WRITE);
          run(late, "BEGIN READ WRITE", WRITE, "COMMIT");
        }
      }
    }
  }

  private static void assertStopped(Connection session) throws SQLException {
    assertThat(reported(session)).isNotEqualTo("on");
    for (String begin : List.of("BEGIN READ WRITE", "BEGIN; SET TRANSACTION READ WRITE")) {
      assertThatThrownBy(() -> run(session, begin, WRITE))
          .hasMessageContaining("read-only transaction");
      run(session, "ROLLBACK");
    }
  }

  private static void set(TestNode node, Connection witness, String value) throws SQLException {
    Nodes.execute(
        node,
        "SET %s = off".formatted(READ_ONLY),
        "ALTER SYSTEM SET regent.stop_writes = " + value,
        "ALTER SYSTEM SET %s = %s".formatted(READ_ONLY, value),
        "SELECT pg_reload_conf()");
    TestNode.await(() -> shown(witness).equals(value), "SHOW gives " + value);
  }

  private static String shown(Connection session) {
    try (var row = session.createStatement().executeQuery("SHOW " + READ_ONLY)) {
      return row.next() ? row.getString(1) : "";
    } catch (SQLException failed) {
      throw new AssertionError(failed);
    }
  }

  private static String reported(Connection session) throws SQLException {
    return String.valueOf(session.unwrap(PGConnection.class).getParameterStatus(READ_ONLY));
  }

  private static Connection connect(TestNode node) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s/postgres?sslmode=disable".formatted(node.endpoint), "app", "app");
  }

  private static void run(Connection session, String... statements) throws SQLException {
    for (String statement : statements) {
      session.createStatement().execute(statement);
    }
  }
}
