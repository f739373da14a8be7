package dev.regent.simulation.systemd;

import static dev.regent.simulation.systemd.InstalledCluster.A;
import static dev.regent.simulation.systemd.InstalledCluster.ALL;
import static dev.regent.simulation.systemd.InstalledCluster.DATA_NODES;
import static dev.regent.simulation.systemd.InstalledCluster.W;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Follows the installation page on three machines with a real systemd, and then does routine
 * maintenance while clients write. Each test continues with the cluster that the previous one left.
 */
@Tag("process")
@Tag("systemd")
@ResourceLock("real nodes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SystemdTest {
  private static final String PROCESSES = "pgrep -af '[p]ostgres|dev[.]regent' || [ $? = 1 ]";

  private InstallationPage page;
  private InstalledCluster cluster;
  private SystemdHosts hosts;

  @BeforeAll
  void boot(@TempDir Path directory) throws IOException {
    InstalledCluster.assumeRoot();
    page = new InstallationPage();
    cluster = new InstalledCluster("systemd", directory);
    hosts = cluster.hosts();
  }

  @AfterAll
  void switchOff() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** The machines have no network access, so their image already contains PostgreSQL. */
  @Test
  @Order(1)
  void pageInstallsPostgreSql() {
    for (String command : List.of(page.next("# apt-get install"), page.next("# systemctl"))) {
      DATA_NODES.forEach(node -> hosts.run(node, command));
    }
    DATA_NODES.forEach(node -> hosts.await(node, "! pgrep -x postgres"));
  }

  /** The two commands for the build machine are replaced, because the machines have no sshd. */
  @Test
  @Order(2)
  void pageInstallsRegent() throws IOException {
    assertThat(page.next("$ ")).isEqualTo("./regent package");
    assertThat(page.next("$ ")).startsWith("scp target/packages/regent_*.deb ");
    Path file = Packages.current();
    for (NodeId node : ALL) {
      hosts.copy(file, node, "regent_test.deb");
    }
    cluster.onAll(page.next("# apt install"));
    assertThat(hosts.run(W, "systemctl is-enabled regent").strip()).isEqualTo("enabled");
  }

  @Test
  @Order(3)
  void pageCreatesTheCluster() {
    cluster.setUp(page.next("# regent setup --database"), page.next("# regent setup --join"));
    cluster.awaitRedundant();
    assertThat(hosts.await(A, page.next("# regent status"))).startsWith(page.next("orders: "));
  }

  @Test
  @Order(4)
  void pageAdmitsClients() {
    hosts.run(
        A, page.next("# sudo"), page.next("postgres=# ") + "\n" + page.next("postgres=# ") + "\n");
    hosts.run(
        A,
        "EDITOR='cat rule >>'; export EDITOR; cat >rule; " + page.next("# regent hba edit"),
        page.next("host app") + "\n");
    cluster.createTable();
    assertThat(cluster.query(page.next("host="), "SELECT count(*) FROM writes")).isEqualTo("0");
    assertThat(hosts.run(A, "sudo -u postgres psql -Atc 'SELECT 42'")).contains("42");
  }

  @Test
  @Order(5)
  void pageSwitchesOver() throws IOException {
    NodeId standby = cluster.standby();
    String switchover = page.next("# regent switchover");
    String history = page.next("# regent history");
    var observed = cluster.observe("switchover", () -> hosts.run(A, switchover)).clean();
    assertThat(cluster.primary()).isEqualTo(standby);
    assertThat(hosts.run(A, history)).containsIgnoringCase("switchover");
    observed.withShortGap();
  }

  @Test
  @Order(6)
  void restartingTheWitness() throws IOException {
    restart("witness", W);
  }

  @Test
  @Order(7)
  void restartingTheStandby() throws IOException {
    restart("standby", cluster.standby());
  }

  @Test
  @Order(8)
  void restartingThePrimary() throws IOException {
    restart("primary", cluster.primary());
  }

  @Test
  @Order(9)
  void rebootingTheWitness() throws IOException {
    reboot("witness", W);
  }

  @Test
  @Order(10)
  void rebootingTheStandby() throws IOException {
    reboot("standby", cluster.standby());
  }

  @Test
  @Order(11)
  void rebootingThePrimary() throws IOException {
    reboot("primary", cluster.primary());
  }

  @Test
  @Order(12)
  void rebootingAllAtOnce() throws IOException {
    cluster.observe("reboot all three at once", () -> hosts.reboot(ALL)).clean();
  }

  @Test
  @Order(13)
  void restartingAndStoppingThePrimaryWithoutAStandby() throws IOException {
    NodeId primary = cluster.primary();
    NodeId standby = cluster.standby();
    InstalledCluster.Step step =
        () -> {
          hosts.run(standby, "systemctl stop regent");
          hosts.run(primary, "systemctl restart regent");
          cluster.query("host=" + Topology.VIP, "SELECT 1");
          hosts.run(primary, "systemctl stop regent");
          assertThat(hosts.run(primary, PROCESSES)).isEmpty();
          List.of(primary, standby).forEach(node -> hosts.run(node, "systemctl start regent"));
        };
    cluster.observe("restart and stop without a standby", step).clean();
  }

  @Test
  @Order(14)
  void stoppingRebootingAndStartingTheCluster() throws IOException {
    InstalledCluster.Step step =
        () -> {
          hosts.run(A, "regent stop --yes");
          DATA_NODES.forEach(node -> hosts.run(node, "! pgrep -ax postgres"));
          hosts.reboot(ALL);
          DATA_NODES.forEach(node -> hosts.run(node, "! pgrep -ax postgres"));
          hosts.await(A, "regent start");
        };
    cluster.observe("regent stop, reboot, regent start", step).clean();
  }

  /** The page asks for this. It also shows that the other tests would notice a crash. */
  @Test
  @Order(15)
  void cuttingThePrimarysPower() throws IOException {
    NodeId primary = cluster.primary();
    InstalledCluster.Step step =
        () -> {
          hosts.cutPower(primary);
          cluster.query("host=" + Topology.VIP, "SELECT 1");
          hosts.powerOn(primary);
        };
    assertThat(cluster.observe("cut the primary's power", step).crashes()).isNotEmpty();
    assertThat(cluster.standby()).isEqualTo(primary);
  }

  @Test
  @Order(16)
  void pageRunsADrill() {
    cluster.awaitRedundant();
    NodeId primary = cluster.primary();
    String drill = page.next("# regent drill");

    String report =
        hosts.run(A, "PGPASSWORD=%s %s".formatted(InstalledCluster.APP.password(), drill), "y\n");

    assertThat(report).contains("switchover", "postmaster-killed", "node-lost");
    assertThat(cluster.primary()).isEqualTo(primary);
    assertThat(page.remaining()).as("lines of the page that no test runs").isEmpty();
  }

  @Test
  @Order(17)
  void purgingAndStoppingLeavesNoProcess() {
    NodeId standby = cluster.standby();
    assertThat(hosts.run(standby, PROCESSES)).contains("GuardMain");
    hosts.run(standby, "dpkg --purge regent && systemctl stop regent");
    assertThat(hosts.run(standby, PROCESSES)).isEmpty();
  }

  private void restart(String role, NodeId node) throws IOException {
    cluster
        .observe("restart the " + role, () -> hosts.run(node, "systemctl restart regent"))
        .clean()
        .withShortGap();
  }

  private void reboot(String role, NodeId node) throws IOException {
    cluster.observe("reboot the " + role, () -> hosts.reboot(List.of(node))).clean().withShortGap();
  }
}
