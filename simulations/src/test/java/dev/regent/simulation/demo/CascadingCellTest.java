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
class CascadingCellTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final NodeId WITNESS = new NodeId("w");

  @Test
  void aStandbyFollowsAnotherWheneverThatIsAvailable(@TempDir Path directory) throws Exception {
    ClusterPlan plan = UpgradeTest.withNewNode(DemoCellTest.plan(directory));
    try (LocalCluster cell = new LocalCluster(plan, text -> {})) {
      cell.start(false, DaemonCommand.own(Optional.empty()));
      cell.awaitReady();
      NodeId primary = primary(cell);
      List<NodeId> standbys =
          cell.servers().stream().map(Server::node).filter(one -> !one.equals(primary)).toList();
      NodeId followed = standbys.getFirst();
      NodeId follower = standbys.getLast();
      assertThat(follow(cell, follower, followed)).isTrue();
      awaitSource(cell, follower, followed);
      assertThat(follow(cell, followed, follower)).as("a circle").isFalse();
      String receiver = receiver(cell, follower);
      assertThat(Await.holds(STEADY, () -> !receiver(cell, follower).equals(receiver)))
          .as("the agent joins it anew")
          .isFalse();

      loseForAWhile(cell, followed, follower, primary);

      awaitRedundant(cell);
      assertThat(cell.switchover(followed).isAccepted()).isTrue();
      Await.until(LIMIT, followed + " serves", () -> primary(cell).equals(followed));
      awaitRedundant(cell);
      awaitSource(cell, follower, followed);

      loseForAWhile(cell, followed, follower, primary);

      awaitRedundant(cell);
      assertThat(cell.ask(WITNESS, "remove-node", Map.of("node", followed.name())).isAccepted())
          .isTrue();
      awaitSource(cell, follower, primary);
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  /**
   * The follower uses the primary while the followed node is down, and then returns to that node.
   */
  private static void loseForAWhile(
      LocalCluster cell, NodeId followed, NodeId follower, NodeId primary) {
    Signals.killNode(cell, followed);
    awaitSource(cell, follower, primary);
    assertThat(primary(cell)).isEqualTo(primary);
    cell.control(followed).release();
    awaitSource(cell, follower, followed);
  }

  private static boolean follow(LocalCluster cell, NodeId node, NodeId other) {
    return cell.ask(WITNESS, "set-node", Map.of("node", node.name(), "follows", other.name()))
        .isAccepted();
  }

  private static void awaitRedundant(LocalCluster cell) {
    Await.until(
        LIMIT, "redundant", () -> cell.status().filter(ClusterStatus::redundant).isPresent());
  }

  private static NodeId primary(LocalCluster cell) {
    return Await.some(LIMIT, "a primary", () -> cell.status().flatMap(ClusterStatus::primary));
  }

  private static void awaitSource(LocalCluster cell, NodeId node, NodeId source) {
    Endpoint from = server(cell, source).endpoint();
    String streaming = "streaming %s:%d ".formatted(from.host(), from.port());
    Await.until(
        LIMIT, node + " streams from " + source, () -> receiver(cell, node).startsWith(streaming));
  }

  /** Returns the WAL receiver's status, upstream and process ID, or an empty text if none runs. */
  private static String receiver(LocalCluster cell, NodeId node) {
    try (Sql sql = Sql.open(server(cell, node).endpoint(), cell.superuser(), Sql.Patience.LONG)) {
      return sql.value(
          "SELECT format('%s %s:%s %s', status, sender_host, sender_port, pid)"
              + " FROM pg_stat_wal_receiver");
    } catch (SQLException away) {
      return "";
    }
  }

  private static Server server(LocalCluster cell, NodeId node) {
    return cell.servers().stream().filter(one -> one.node().equals(node)).findFirst().orElseThrow();
  }
}
