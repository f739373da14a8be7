package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests a real cluster of three data nodes, in which one standby follows the other. */
@Tag("process")
@Tag("cascading")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class CascadingClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final NodeId WITNESS = new NodeId("w");

  @Test
  void aStandbyFollowsAnotherWheneverThatIsAvailable(@TempDir Path directory) throws Exception {
    // Protection mode would refuse to remove the only standby that streams from the primary.
    ClusterPlan plan = UpgradeTest.withNewNode(DemoClusterTest.availabilityPlan(directory));
    try (LocalCluster cluster = new LocalCluster(plan, text -> {})) {
      cluster.start(false, DaemonCommand.own(Optional.empty()));
      cluster.awaitReady();
      NodeId primary = primary(cluster);
      List<NodeId> standbys =
          cluster.servers().stream().map(Server::node).filter(one -> !one.equals(primary)).toList();
      NodeId followed = standbys.getFirst();
      NodeId follower = standbys.getLast();
      assertThat(follow(cluster, follower, followed)).isTrue();
      awaitSource(cluster, follower, followed);
      assertThat(follow(cluster, followed, follower)).as("a circle").isFalse();
      String receiver = receiver(cluster, follower);
      assertThat(Await.holds(STEADY, () -> !receiver(cluster, follower).equals(receiver)))
          .as("the agent joins it again")
          .isFalse();

      loseForAWhile(cluster, followed, follower, primary);

      awaitRedundant(cluster);
      assertThat(cluster.switchover(followed).isAccepted()).isTrue();
      Await.until(LIMIT, followed + " serves", () -> primary(cluster).equals(followed));
      awaitRedundant(cluster);
      awaitSource(cluster, follower, followed);

      loseForAWhile(cluster, followed, follower, primary);

      awaitRedundant(cluster);
      assertThat(cluster.ask(WITNESS, "remove-node", Map.of("node", followed.name())).isAccepted())
          .isTrue();
      awaitSource(cluster, follower, primary);
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  /**
   * The follower uses the primary while the followed node is down, and then returns to that node.
   */
  private static void loseForAWhile(
      LocalCluster cluster, NodeId followed, NodeId follower, NodeId primary) {
    Signals.killNode(cluster, followed);
    awaitSource(cluster, follower, primary);
    assertThat(primary(cluster)).isEqualTo(primary);
    cluster.control(followed).release();
    awaitSource(cluster, follower, followed);
  }

  private static boolean follow(LocalCluster cluster, NodeId node, NodeId other) {
    return cluster
        .ask(WITNESS, "set-node", Map.of("node", node.name(), "follows", other.name()))
        .isAccepted();
  }

  private static void awaitRedundant(LocalCluster cluster) {
    Await.until(
        LIMIT, "redundant", () -> cluster.status().filter(ClusterStatus::redundant).isPresent());
  }

  private static NodeId primary(LocalCluster cluster) {
    return Await.some(LIMIT, "a primary", () -> cluster.status().flatMap(ClusterStatus::primary));
  }

  private static void awaitSource(LocalCluster cluster, NodeId node, NodeId source) {
    Endpoint from = server(cluster, source).endpoint();
    String streaming = "streaming %s:%d ".formatted(from.host(), from.port());
    Await.until(
        LIMIT,
        node + " streams from " + source,
        () -> receiver(cluster, node).startsWith(streaming));
  }

  /** Returns the WAL receiver's status, upstream and process ID, or an empty text if none runs. */
  private static String receiver(LocalCluster cluster, NodeId node) {
    try (Sql sql =
        Sql.open(server(cluster, node).endpoint(), cluster.superuser(), Sql.Patience.LONG)) {
      return sql.value(
          "SELECT format('%s %s:%s %s', status, sender_host, sender_port, pid)"
              + " FROM pg_stat_wal_receiver");
    } catch (SQLException away) {
      return "";
    }
  }

  private static Server server(LocalCluster cluster, NodeId node) {
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findFirst()
        .orElseThrow();
  }
}
