package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import java.util.List;
import java.util.Optional;

/** All loads, the least first. */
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

  /** Their names. */
  public static List<String> names() {
    return ALL.stream().map(Load::name).toList();
  }

  /** Returns the names of the loads that fit into the connections of the demo's servers. */
  public static List<String> withFewSessions() {
    return ALL.stream().filter(load -> !load.equals(PgbenchLoad.SESSIONS)).map(Load::name).toList();
  }

  /** The one of that name. */
  public static Optional<Load> named(String name) {
    return ALL.stream().filter(load -> load.name().equals(name)).findFirst();
  }

  /** The one called bulk, on this server alone, whenever it takes writes; not waited for. */
  public static Load.Running bulkAt(Server server, Login client) {
    return LoadSession.start(List.of(server), client, Bulk::load, Thread::new);
  }
}
