package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import java.util.List;
import java.util.Optional;

/** All loads, beginning with the lightest. */
public final class Loads {
  private static final List<Load> ALL =
      List.of(
          Load.none(),
          PgbenchLoad.CLIENTS,
          new Bulk(),
          new Checkpoint(),
          new BacklogLoad(),
          PgbenchLoad.SESSIONS);

  private Loads() {}

  public static List<String> names() {
    return ALL.stream().map(Load::name).toList();
  }

  /** Returns the names of the loads that fit into the connections of the demo's servers. */
  public static List<String> withFewSessions() {
    return ALL.stream().filter(load -> !load.equals(PgbenchLoad.SESSIONS)).map(Load::name).toList();
  }

  public static Optional<Load> named(String name) {
    return ALL.stream().filter(load -> load.name().equals(name)).findFirst();
  }

  /** Starts the bulk load on this server alone, whenever it is writable. Does not wait for it. */
  public static Load.Running bulkAt(Server server, Login client) {
    return LoadSession.start(List.of(server), client, Bulk::load, Thread::new);
  }
}
