package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.restore.RestoreTarget;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
@Tag("restored-copy")
class LockedRolesTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @Test
  void aCopyRefusesTheAccountsThatWereClosedSince() throws Exception {
    Map<String, String> changes =
        Map.of(
            "locked", "ALTER ROLE locked NOLOGIN",
            "expired", "ALTER ROLE expired VALID UNTIL '2001-01-01'",
            "leaked", "ALTER ROLE leaked PASSWORD 'another'",
            "dropped \"é\"", "DROP ROLE \"dropped \"\"é\"\"\"");
    for (String role : Stream.concat(changes.keySet().stream(), Stream.of("kept")).toList()) {
      server.run("CREATE ROLE %s LOGIN PASSWORD 'secret'".formatted(Quote.name(role)));
    }
    server.backUp();
    server.archive();
    server.copy.restore(new RestoreTarget.End(), Optional.empty());
    server.run(changes.values().toArray(String[]::new));

    server.copy.admitClients();

    String url = Quote.jdbcUrl(server.copy.server().settings().endpoint(), "postgres");
    TestNode.await(() -> logsIn(url, "kept"), "the copy admits an unchanged account");
    assertThat(changes.keySet())
        .allSatisfy(role ->
            assertThatThrownBy(() -> DriverManager.getConnection(url, role, "secret"))
                .hasMessageContaining("pg_hba.conf rejects"));
  }

  private static boolean logsIn(String url, String role) {
    try (Connection _ = DriverManager.getConnection(url, role, "secret")) {
      return true;
    } catch (SQLException notYet) {
      return false;
    }
  }
}
