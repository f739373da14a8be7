package dev.regent.agent.shutdown;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.http.DatabaseAccess;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Prepares all databases of a node, in parallel, for the exit of its daemon. */
public final class NodeShutdown {
  /**
   * The environment variable that makes SIGTERM stop PostgreSQL. The package's systemd unit sets it
   * to "yes".
   */
  private static final String ORDERLY = "REGENT_ORDERLY_STOP";

  private final List<DatabaseShutdown> databases;

  /** Creates the shutdown for a node with these servers. A witness has none. */
  public NodeShutdown(
      DatabaseAccess access,
      ClusterSettings cluster,
      NodeId self,
      Map<DatabaseName, ? extends StoppableServer> servers) {
    this.databases =
        cluster.databases().stream()
            .map(database ->
                new DatabaseShutdown(
                    new ClusterState(
                        access,
                        database,
                        self,
                        new Profile(cluster.lease(), cluster.election(), database.timings())),
                    Optional.ofNullable(servers.get(database.name()))))
            .toList();
  }

  /**
   * Handles the signals that end the daemon. By default SIGTERM only switches over, because many
   * supervisors also send it for a restart. With {@value #ORDERLY}, SIGTERM takes the node out of
   * service, and SIGINT prepares for a restart.
   *
   * @param afterStop receives the databases whose PostgreSQL was stopped, just before the exit
   */
  public void handleSignals(
      Map<String, String> environment, Consumer<Set<DatabaseName>> afterStop) {
    Termination termination = new Termination();
    if ("yes".equals(environment.get(ORDERLY))) {
      termination.on("TERM", () -> afterStop.accept(stoppedBy(DatabaseShutdown::stop)));
      termination.on("INT", () -> afterStop.accept(stoppedBy(DatabaseShutdown::prepareRestart)));
    } else {
      termination.on("TERM", () -> forEach(DatabaseShutdown::prepareExit));
    }
  }

  private Set<DatabaseName> stoppedBy(Stop stop) {
    Set<DatabaseName> stopped = ConcurrentHashMap.newKeySet();
    forEach(database -> {
      if (stop.run(database)) {
        stopped.add(database.name());
      }
    });
    return stopped;
  }

  private void forEach(Step step) {
    List<Thread> threads = databases.stream().map(database -> start(step, database)).toList();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException endNow) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread start(Step step, DatabaseShutdown database) {
    return Thread.ofPlatform()
        .daemon()
        .name("shutdown-" + database.name())
        .start(() -> {
          try {
            step.run(database);
          } catch (InterruptedException endNow) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private interface Stop {
    boolean run(DatabaseShutdown database) throws InterruptedException;
  }

  private interface Step {
    void run(DatabaseShutdown database) throws InterruptedException;
  }
}
