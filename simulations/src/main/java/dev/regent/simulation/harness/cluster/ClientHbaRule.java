package dev.regent.simulation.harness.cluster;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Lets clients of another network in, as whoever sets up a server does: by a line in pg_hba.conf of
 * the data directory, which comes into force by itself. It is waited for.
 */
final class ClientHbaRule {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private ClientHbaRule() {}

  /**
   * Returns when every server lets them in.
   *
   * @param somebody whom the servers know already
   */
  static void admit(ClusterPlan plan, String network, Login somebody) throws IOException {
    String line = "host all all %s scram-sha-256%n".formatted(network);
    // Who is added later copies the rules together with the data.
    for (Server server : plan.firstServers()) {
      NodeFiles files = plan.node(server.node()).files();
      Path rules = files.data().resolve("pg_hba.conf");
      if (!Files.readString(rules).contains(line)) {
        Files.writeString(rules, line, StandardOpenOption.APPEND);
      }
      Await.until(LIMIT, server.node() + " lets clients in", () -> isAdmitted(server, somebody));
    }
  }

  private static boolean isAdmitted(Server server, Login login) {
    try (Sql _ = Sql.open(server.endpoint(), login, Sql.Patience.USUAL)) {
      return true;
    } catch (SQLException notYet) {
      return false;
    }
  }
}
