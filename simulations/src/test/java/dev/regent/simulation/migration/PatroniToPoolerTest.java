package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/moving/patroni.md to its end, where HAProxy, keepalived and etcd are gone. */
@Tag("moving")
class PatroniToPoolerTest extends Deployment {
  private static final String HAPROXY =
      """
      defaults
        mode tcp
        timeout connect 2s
        timeout client 30m
        timeout server 30m
      listen primary
        bind *:5000
        option httpchk GET /primary
        default-server inter 1s fall 3 rise 1 check port 8008
        server a 192.0.2.11:5432
        server b 192.0.2.12:5432
      """;

  private static final String KEEPALIVED =
      """
      vrrp_instance proxy {
        interface eth0
        virtual_router_id 7
        virtual_ipaddress {
          192.0.2.100/24
        }
      }
      """;

  private static final String THROUGH_HAPROXY = "host=192.0.2.100 port=5000";
  private static final String THROUGH_POOLERS = "host=192.0.2.11,192.0.2.12 port=6432";

  private PatroniDeployment patroni;
  private int rows;

  @Override
  protected void start(Path directory) throws IOException {
    patroni = PatroniDeployment.start(this, directory);
    for (NodeId node : dataNodes) {
      hosts.write(node, "haproxy.cfg", HAPROXY);
      hosts.write(node, "keepalived.conf", KEEPALIVED);
      hosts.start(node, "haproxy", "haproxy -f haproxy.cfg");
      hosts.start(node, "keepalived", "keepalived -nlP -f %s/keepalived.conf".formatted(DISK));
    }
    query(
        A,
        "CREATE ROLE app LOGIN PASSWORD 'secret'; CREATE TABLE rows (id int);"
            + " GRANT ALL ON rows TO app");
    writeRow(THROUGH_HAPROXY);
  }

  @Test
  @Order(1)
  void regentTakesOverBehindHaproxy() {
    patroni.importFiles();
    patroni.end();
    takeOver();
    writeRow(THROUGH_HAPROXY);
  }

  @Test
  @Order(3)
  void thePoolerServesBesideHaproxy() {
    hosts.run(
        A,
        "cat >rules; regent hba set rules",
        "local all all trust\nhost all app 192.0.2.0/24 scram-sha-256\n");
    assertThat(hosts.attempt(A, "regent pooler enable --accept-outdated").output())
        .contains("run regent switchover");
    hosts.run(A, "regent switchover --target b");
    hosts.await(A, "regent pooler enable --accept-outdated");

    writeRow(THROUGH_POOLERS);
    writeRow(THROUGH_HAPROXY);
  }

  @Test
  @Order(4)
  void withoutHaproxyKeepalivedAndEtcdASwitchoverCausesNoClientError() {
    hosts.write(CLIENT, "load.sql", "INSERT INTO rows VALUES (0)");
    hosts.start(
        CLIENT, "load", "pgbench -n -c 4 -R 50 -T 9999 -f load.sql " + login(THROUGH_POOLERS));
    awaitLoad(B);
    for (NodeId node : dataNodes) {
      List.of("keepalived", "haproxy").forEach(program -> patroni.end(node, program));
    }
    cluster.nodes().forEach(node -> patroni.end(node, "etcd"));
    assertThat(dataNodes).noneMatch(this::hasVip);

    hosts.awaitOutput(A, "regent status", "b is the primary, redundant");
    hosts.run(A, "regent switchover --target a");

    awaitLoad(A);
    assertThat(hosts.run(CLIENT, "cat load.log")).doesNotContain("error");
    patroni.end(CLIENT, "load");
  }

  @Test
  @Order(5)
  void aFailoverLosesNoRow() {
    hosts.awaitOutput(A, "regent status", "a is the primary, redundant");
    writeRow(THROUGH_POOLERS);
    Signals.killNode(cluster, A);
    writeRow(THROUGH_POOLERS);

    assertThat(query(B, "SELECT count(DISTINCT id) FROM rows WHERE id > 0")).isEqualTo("" + rows);
  }

  private void awaitLoad(NodeId primary) {
    String count = query(primary, "SELECT count(*) FROM rows");
    awaitValue(primary, "SELECT count(*) > %s + 50 FROM rows".formatted(count), "t");
  }

  private void writeRow(String servers) {
    hosts.await(
        CLIENT, "psql -X %s -c 'INSERT INTO rows VALUES (%d)'".formatted(login(servers), ++rows));
  }

  private static String login(String servers) {
    return "'%s user=app password=secret dbname=postgres connect_timeout=10'".formatted(servers);
  }
}
