package dev.regent.simulation.lab.probes;

import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.history.Anomaly;
import dev.regent.simulation.history.HistoryCheck;
import dev.regent.simulation.history.Operation;
import dev.regent.simulation.world.base.SplitMix;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs several {@link AppendClient}s, which append values to lists in a table and read those lists,
 * on the lab's two client hosts. Afterwards it checks that one order of appends explains all the
 * responses that they received.
 */
public final class AppendClients implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final Duration BEAT = Duration.ofMillis(40);

  private final List<AppendClient> clients = new ArrayList<>();
  private final List<PeriodicTask> beats = new ArrayList<>();

  private AppendClients() {}

  /**
   * Creates the clients' table and starts them.
   *
   * @param chance determines which lists the clients use, and when they read
   * @throws DrillFailed if the table cannot be created on the primary
   */
  public static AppendClients start(LocalCluster cluster, Topology topology, SplitMix chance) {
    makeTable(Scene.of(cluster));
    AppendClients all = new AppendClients();
    for (int id = 1; id <= CLIENTS; id++) {
      var client = new AppendClient(id, cluster.servers(), cluster.client(), chance.fork());
      String host = id % 2 == 1 ? Topology.CLIENT_BY_VIP : Topology.CLIENT_BY_HOSTS;
      all.clients.add(client);
      all.beats.add(
          PeriodicTask.start(
              "append-" + id, BEAT, NetworkNamespaces.threads(topology.namespace(host)), client));
    }
    return all;
  }

  private static void makeTable(Scene scene) {
    try (Sql sql = scene.client(scene.primary())) {
      sql.run(AppendClient.TABLE);
    } catch (SQLException failed) {
      throw new DrillFailed("cannot make the table of lists: " + failed.getMessage(), failed);
    }
  }

  /** Stops the clients, and returns when they have all finished. */
  @Override
  public void close() {
    beats.forEach(PeriodicTask::close);
    clients.forEach(AppendClient::drop);
  }

  /**
   * Describes each inconsistency between the responses that the clients received and the lists that
   * the primary has now.
   */
  List<String> violations(Scene scene) throws SQLException {
    return HistoryCheck.check(
            history(), AppendClient.lists(scene.primary(), scene.cluster().client()))
        .stream()
        .map(Anomaly::text)
        .toList();
  }

  /** Returns the numbers of operations as text. */
  public String summary() {
    return "%d appends and reads, %d acknowledged, %d unknown"
        .formatted(
            history().size(), results(Operation.Done.class), results(Operation.Unknown.class));
  }

  private long results(Class<? extends Operation.Result> kind) {
    return history().stream().filter(it -> kind.isInstance(it.result())).count();
  }

  private List<Operation> history() {
    return clients.stream().flatMap(client -> client.history().stream()).toList();
  }
}
