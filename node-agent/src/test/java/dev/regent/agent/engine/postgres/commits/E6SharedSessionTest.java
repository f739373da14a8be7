package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("process")
@DisplayName("E6: on a shared session, state that would outlive the transaction is an error")
class E6SharedSessionTest {
  private static final List<String> REFUSED =
      List.of(
          "SET synchronous_commit = off",
          "SET ROLE pg_monitor",
          "SET SESSION AUTHORIZATION regent_repl",
          "SET app.tenant = 'one'",
          "SET extra_float_digits = 0",
          "SET regent.shared_session = '1,work_mem,'",
          "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE",
          "SELECT set_config('search_path', 'one', false)",
          "DO $$ BEGIN SET work_mem = '77MB'; END $$",
          "CREATE TEMP TABLE basket AS SELECT 1",
          "CREATE FUNCTION pg_temp.f() RETURNS int LANGUAGE sql AS 'SELECT 1'",
          "SELECT pg_try_advisory_lock(7)",
          "SELECT pg_advisory_lock_shared(7, 8)",
          "SELECT lastval()",
          "LISTEN news",
          "PREPARE one AS SELECT 1",
          "DECLARE held CURSOR WITH HOLD FOR SELECT 1");
  private static final List<String> ALLOWED =
      List.of(
          "SET application_name = 'shop'",
          "SET extra_float_digits = 3",
          "SET client_min_messages = warning",
          "SET synchronous_commit = on",
          "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED",
          "BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY; COMMIT",
          "BEGIN; SET LOCAL search_path = one; SET LOCAL ROLE pg_monitor; COMMIT",
          "SELECT set_config('app.tenant', 'one', true)",
          "CREATE TEMP TABLE brief (id serial PRIMARY KEY, note text) ON COMMIT DROP",
          "DO $$ BEGIN CREATE TEMP TABLE brief (id int); DROP TABLE brief; END $$",
          "SELECT pg_advisory_xact_lock(7)",
          "BEGIN; INSERT INTO items DEFAULT VALUES; SELECT lastval(); COMMIT",
          "NOTIFY news",
          "DISCARD ALL");

  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void onlyTheStateOfATransactionIsAllowed() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Nodes.execute(a, "CREATE TABLE items (id int GENERATED ALWAYS AS IDENTITY)", "LISTEN news");
      try (Connection client = a.client();
          Statement sql = client.createStatement()) {
        sql.execute("SET regent.shared_session = '6433,application_name,'");
        for (String statement : ALLOWED) {
          sql.execute(statement);
        }
        for (String statement : REFUSED) {
          assertThatThrownBy(() -> sql.execute(statement), statement)
              .hasMessageContaining("session port, 6433");
        }
        sql.execute("SELECT 1 / (current_setting('work_mem') <> '77MB')::int");
      }
    }
  }
}
