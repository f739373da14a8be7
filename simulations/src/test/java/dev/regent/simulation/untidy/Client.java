package dev.regent.simulation.untidy;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/**
 * Opens the sessions of the untidy workload.
 *
 * @param superuser a login to a database that the workload does not drop
 * @param host creates threads on the client's host
 */
record Client(Login superuser, ThreadFactory host) {
  /** The workload's database. Its other databases and its roles begin with this name too. */
  static final String DATABASE = "untidy";

  /** A statement on a lost machine delays the work on the next primary by this much at most. */
  static final Sql.Patience WORKING =
      new Sql.Patience(Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** Opens a session, or throws {@link DrillFailed}. */
  Sql open(Server server, String database, Sql.Patience patience) {
    Login login = new Login(superuser.user(), superuser.password(), database);
    return NetworkNamespaces.call(host, () -> Sql.at(server, login, patience));
  }

  Sql open(Server server) {
    return open(server, DATABASE, WORKING);
  }

  /** Returns the server that accepts writes, or throws {@link DrillFailed}. */
  Server primaryOf(List<Server> servers) {
    List<String> answers = new ArrayList<>();
    for (Server server : servers) {
      try (Sql sql = open(server, superuser.database(), Sql.Patience.USUAL)) {
        if (sql.value("SHOW transaction_read_only").equals("off")) {
          return server;
        }
        answers.add(server.node() + " is read-only");
      } catch (SQLException | DrillFailed failed) {
        answers.add(failed.toString());
      }
    }
    throw new DrillFailed("no server accepts writes: " + answers);
  }
}
