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
 * Admits clients from another network as an administrator would, with a line in the data
 * directory's pg_hba.conf. Regent applies a change of that file without a manual reload, and this
 * class waits until it has done so.
 */
final class ClientHbaRule {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private ClientHbaRule() {}

  /**
   * Adds the rule on the server of each initial member of the cluster, and returns when all of
   * those servers accept a login.
   *
   * @param somebody a login that already exists on the servers
   */
  static void admit(ClusterPlan plan, String network, Login somebody) throws IOException {
    String line = "host all all %s scram-sha-256%n".formatted(network);
    // A node that is added later copies the rules together with the data.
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
