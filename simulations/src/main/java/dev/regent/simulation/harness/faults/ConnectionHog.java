package dev.regent.simulation.harness.faults;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Occupies every connection of a server until it is told to release them. */
public final class ConnectionHog {
  private static final int SESSIONS_MAX = 400;

  private final List<Sql> sessions = new ArrayList<>();

  /**
   * Opens sessions until the server refuses one.
   *
   * @throws DrillFailed if the server accepts too many
   */
  public void take(Server server, Login client) {
    while (sessions.size() < SESSIONS_MAX) {
      try {
        sessions.add(Sql.open(server.endpoint(), client, Sql.Patience.USUAL));
      } catch (SQLException full) {
        return;
      }
    }
    throw new DrillFailed("there were more than %d connections".formatted(SESSIONS_MAX));
  }

  public void go() {
    sessions.forEach(Sql::close);
    sessions.clear();
  }
}
