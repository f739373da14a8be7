package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.hosts.Subnet;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sets up a cluster on machines that have only IPv6, and runs the lab's faults on it. */
@Tag("ipv6")
class Ipv6Test extends PackagedCluster {
  private static final int DISK_MEGABYTES = 1200;

  private FaultRunner faults;

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return super.bootHosts(topology.in(Subnet.IPV6), directory);
  }

  @Override
  protected void start(Path directory) throws IOException {
    require("debootstrap", "debootstrap");
    for (NodeId node : List.of(A, B, W)) {
      Disks.mount(directory.resolve(node.name()), DISK_MEGABYTES);
    }
    boot("ipv6", List.of(A, B), directory);
    install();
  }

  @Test
  @Order(1)
  void aMachineWithOnlyALinkLocalAddressIsRefused() {
    String setup = "regent setup --database orders --vip none --yes";
    hosts.run(A, "ip address delete 2001:db8::11/64 dev eth0");
    assertRefused(hosts.attempt(A, setup), "only loopback and link-local addresses");
    assertRefused(hosts.attempt(A, setup + " --host fe80::1%eth0"), "fe80::1 is a link-local");
    hosts.run(A, "ip address add 2001:db8::11/64 dev eth0");

    assertThat(hosts.run(A, "ls /etc/regent")).isEmpty();
  }

  @Test
  @Order(2)
  void setupCreatesASecuredCluster() throws IOException {
    setUp();
    admitClients();

    assertThat(hosts.run(W, "cat " + CLUSTER_FILE)).contains("\"2001:db8::11\"");
    assertThat(hosts.run(A, "ip -4 address show eth0")).isEmpty();
    assertThat(
            query(
                A, "SELECT client_addr, ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid)"))
        .contains("2001:db8::12|t");
    hosts.awaitOutput(W, "regent status --json", "(?s)(\"state\": ?\"up\".*){3}");
    faults = closeLater(new FaultRunner(LaunchedCluster.secured(hosts)));
  }

  @Test
  @Order(3)
  void doctorAndTheApiUseIpv6() {
    assertThat(hosts.run(B, "regent doctor")).contains("[2001:db8::11]:7400 takes connections");
    trustAuthorityOf(A);
    awaitStatus(401, verified("-X POST https://[2001:db8::11]:7481/api/v1/databases/orders/pause"));
    awaitStatus(200, "http://[2001:db8::11]:7480/primary");
    hosts.run(
        W,
        "psql -Xc 'SELECT 1' 'host=2001:db8::100 user=app dbname=postgres"
            + " sslmode=verify-full sslrootcert=%s'".formatted(AUTHORITY));
  }

  @ParameterizedTest
  @MethodSource("dev.regent.simulation.suite.FaultRunner#labFaults")
  @Order(4)
  void survives(String fault) {
    faults.run(fault);
  }

  @Test
  @Order(5)
  void aSwitchoverWorksAndNoRowThroughTheVipIsLost() {
    hosts.run(A, "regent switchover --yes");
    faults.awaitWrites();
    faults.assertNoRowIsLost();
  }
}
