package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/moving/patroni.md: from Patroni with etcd and a synchronous standby, and back. */
@Tag("moving")
class PatroniMigrationTest extends OnlineMigration {
  private PatroniDeployment patroni;

  @Override
  protected void start(Path directory) throws IOException {
    patroni = PatroniDeployment.start(this, directory);
    startClients(cluster.server(A));
  }

  @Test
  @Order(1)
  void importWritesTheConfiguration() {
    patroni.importFiles();
  }

  @Test
  @Order(2)
  void adoptIsRefusedWhilePatroniRuns() {
    assertRefused(hosts.attempt(A, "regent adopt --dry-run"), "Patroni runs");
  }

  @Test
  @Order(3)
  void aPausedPatroniEndsAndLeavesPostgreSqlRunning() {
    patroni.end();
    for (NodeId node : dataNodes) {
      assertThat(query(node, "SELECT 1")).isEqualTo("1");
    }
  }

  @Test
  @Order(41)
  void patroniTakesTheClusterBack() {
    patroni.startOn(B);
    hosts.await(CLIENT, "curl -sf -m 2 http://%s:8008/leader".formatted(hosts.address(B)));
    patroni.startOn(A);
    hosts.await(B, "patronictl -c patroni.yml resume --wait orders");
    patroni.awaitMember(B, "leader", "running");
    patroni.awaitMember(A, "sync_standby", "");
  }

  @Test
  @Order(42)
  void patronisPrimaryHasTheLastRow() {
    assertThat(query(B, "SELECT count(*) FROM released")).isEqualTo("1");
  }
}
