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
  static final String PATRONI =
      """
      scope: orders
      name: %s
      restapi:
        listen: %s:8008
        connect_address: %2$s:8008
      etcd3:
        hosts: 192.0.2.11:2379,192.0.2.12:2379,192.0.2.31:2379
      bootstrap:
        dcs:
          synchronous_mode: true
          postgresql:
            use_pg_rewind: true
            parameters: {work_mem: 7MB, shared_buffers: 32MB}
        initdb: [{encoding: UTF8}, {locale: C}, data-checksums]
      postgresql:
        listen: '*:5432'
        connect_address: %2$s:5432
        data_dir: %s
        bin_dir: %s
        pgpass: /run/postgresql/pgpass
        pg_hba:
          - local all all trust
          - host all,replication all 127.0.0.1/32 trust
          - host all,replication all ::1/128 trust
          - host all,replication all 192.0.2.0/24 trust
        parameters: {unix_socket_directories: /run/postgresql}
        authentication:
          superuser: {username: postgres, password: of postgres}
          replication: {username: replicator, password: of replicator}
      """;
  static final String ETCD =
      "etcd --name %s --data-dir etcd --listen-client-urls %s:2379"
          + " --advertise-client-urls %2$s:2379"
          + " --listen-peer-urls %2$s:2380 --initial-advertise-peer-urls %2$s:2380"
          + " --initial-cluster a=http://192.0.2.11:2380,b=http://192.0.2.12:2380,w=http://192.0.2.31:2380";

  @Override
  protected void start(Path directory) throws IOException {
    bootWithPatroni(directory);
    usePorts(5432, 8008);
    for (NodeId node : cluster.nodes()) {
      hosts.start(node, "etcd", ETCD.formatted(node, "http://" + hosts.address(node)));
    }
    for (NodeId node : dataNodes) {
      hosts.run(node, "install -d -o postgres -m 700 data");
      hosts.write(node, "patroni.yml", patroniFile(node));
    }
    startPatroni(A);
    awaitMember(A, "leader", "running");
    startPatroni(B);
    awaitMember(B, "sync_standby", "");
    startClients(cluster.server(A));
  }

  private String patroniFile(NodeId node) {
    return PATRONI.formatted(node, hosts.address(node), DATA, bin);
  }

  private void startPatroni(NodeId node) {
    hosts.start(node, "patroni", AS_POSTGRES + "patroni " + DISK + "/patroni.yml");
  }

  private void awaitMember(NodeId node, String role, String state) {
    hosts.awaitOutput(
        CLIENT,
        "curl -s -m 2 http://%s:8008/cluster | tr -d ' '".formatted(hosts.address(node)),
        "\"name\":\"%s\",\"role\":\"%s\",\"state\":\"%s".formatted(node, role, state));
  }

  @Test
  @Order(1)
  void importWritesTheConfiguration() {
    hosts.write(A, "b.yml", patroniFile(B));
    hosts.run(A, "regent import patroni.yml b.yml --out imported --witness w=" + hosts.address(W));
    // The harness asks all nodes at one port, and only the data nodes inherit Patroni's.
    String shared =
        hosts
            .run(A, "cat imported/cluster.conf")
            .replace("role = witness,", "role = witness, http-port = 8008,");
    for (NodeId node : cluster.nodes()) {
      hosts.write(node, "cluster.conf", shared);
      configure(node, hosts.run(A, "cat imported/%s.conf".formatted(node)));
    }
  }

  @Test
  @Order(2)
  void adoptIsRefusedWhilePatroniRuns() {
    assertRefused(hosts.attempt(A, "regent adopt --dry-run"), "Patroni runs");
  }

  @Test
  @Order(3)
  void aPausedPatroniEndsAndLeavesPostgreSqlRunning() {
    hosts.run(A, "patronictl -c patroni.yml pause --wait orders");
    for (NodeId node : dataNodes) {
      hosts.run(node, "kill $(<patroni.pid)");
      hosts.await(node, "! kill -0 $(<patroni.pid)");
      assertThat(query(node, "SELECT 1")).isEqualTo("1");
    }
  }

  @Test
  @Order(41)
  void patroniTakesTheClusterBack() {
    startPatroni(B);
    hosts.await(CLIENT, "curl -sf -m 2 http://%s:8008/leader".formatted(hosts.address(B)));
    startPatroni(A);
    hosts.await(B, "patronictl -c patroni.yml resume --wait orders");
    awaitMember(B, "leader", "running");
    awaitMember(A, "sync_standby", "");
  }

  @Test
  @Order(42)
  void patronisPrimaryHasTheLastRow() {
    assertThat(query(B, "SELECT count(*) FROM released")).isEqualTo("1");
  }
}
