package dev.regent.simulation.harness.control;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.time.Duration;
import java.util.List;

/**
 * The roles of the nodes when a drill began.
 *
 * @param standbys the servers of all data nodes except the primary
 */
public record Scene(RunningCluster cluster, Server primary, List<Server> standbys) {
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

  public Scene {
    standbys = List.copyOf(standbys);
  }

  /** Determines the roles in a redundant cluster. */
  public static Scene of(RunningCluster cluster) {
    // The leader may be changing, and then no node reports a status for a moment.
    ClusterStatus status =
        Await.some(
            STATUS_LIMIT,
            "a status that tells of a primary",
            () -> cluster.status().filter(now -> now.primary().isPresent()));
    NodeId primary = status.primary().orElseThrow();
    List<NodeId> others =
        status.dataNodes().stream().filter(node -> !primary.equals(node)).toList();
    return new Scene(
        cluster, servers(cluster, List.of(primary)).getFirst(), servers(cluster, others));
  }

  private static List<Server> servers(RunningCluster cluster, List<NodeId> among) {
    List<Server> found =
        cluster.servers().stream().filter(server -> among.contains(server.node())).toList();
    if (found.isEmpty()) {
      throw new DrillFailed("no data node among " + among);
    }
    return found;
  }

  public Server standby() {
    return standbys.getFirst();
  }

  /** Returns the node that has no PostgreSQL server. */
  public NodeId witness() {
    return cluster.nodes().stream()
        .filter(node -> cluster.servers().stream().noneMatch(server -> server.node().equals(node)))
        .findFirst()
        .orElseThrow(() -> new DrillFailed("there is no witness"));
  }

  /** Returns the servers and logins for a load whose clients run on this process's host. */
  public Load.Place loadPlace() {
    return new Load.Place(
        primary, standby(), cluster.client(), cluster.superuser(), cluster.programs(), Thread::new);
  }

  /** Opens a superuser's session with long timeouts. */
  public Sql superuser(Server server) {
    return Sql.at(server, cluster.superuser(), Sql.Patience.LONG);
  }

  /** Opens a client's session with long timeouts. */
  public Sql client(Server server) {
    return Sql.at(server, cluster.client(), Sql.Patience.LONG);
  }
}
