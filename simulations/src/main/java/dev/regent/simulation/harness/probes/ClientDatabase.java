package dev.regent.simulation.harness.probes;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.postgresql.util.PasswordUtil;

/**
 * Creates the role and the database that test clients use, and the table into which they insert
 * rows.
 */
public final class ClientDatabase {
  private ClientDatabase() {}

  /**
   * Creates whatever is missing. The table is empty afterwards.
   *
   * @param primary a writable server
   * @param superuser a login to a database that every server has
   * @param client the role and the database to create
   */
  public static void make(Server primary, Login superuser, Login client) throws SQLException {
    try (Sql sql = Sql.open(primary.endpoint(), superuser, Sql.Patience.LONG)) {
      String role = "SELECT 1 FROM pg_roles WHERE rolname = '%s'".formatted(client.user());
      if (sql.value(role).isEmpty()) {
        sql.run("CREATE ROLE %s LOGIN PASSWORD '%s'".formatted(client.user(), client.password()));
      }
      String database =
          "SELECT 1 FROM pg_database WHERE datname = '%s'".formatted(client.database());
      if (sql.value(database).isEmpty()) {
        sql.run("CREATE DATABASE %s OWNER %s".formatted(client.database(), client.user()));
      }
    }
    try (Sql sql = Sql.open(primary.endpoint(), client, Sql.Patience.LONG)) {
      // Start with an empty table, because the clients reuse the row keys of an earlier test run.
      sql.run("DROP TABLE IF EXISTS writes");
      sql.run(Rows.TABLE);
    }
  }

  /**
   * Stores the client's password with one SCRAM iteration, so that a login needs little CPU time.
   * During an outage, the test clients try to log in again and again, on the same machine as the
   * servers. With the usual 4,096 iterations, they would slow down the servers that are being
   * measured in a way that real clients on other machines would not.
   */
  public static void makeLoginsCheap(Server primary, Login client) throws SQLException {
    byte[] salt = client.user().getBytes(StandardCharsets.UTF_8);
    String verifier = PasswordUtil.encodeScramSha256(client.password().toCharArray(), 1, salt);
    try (Sql sql = Sql.open(primary.endpoint(), client, Sql.Patience.LONG)) {
      sql.run("ALTER ROLE CURRENT_USER PASSWORD '%s'".formatted(verifier));
    }
  }
}
