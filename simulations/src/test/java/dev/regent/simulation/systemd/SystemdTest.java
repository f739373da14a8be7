package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.scenario.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows the installation page on three machines with a real systemd, and then does routine
 * maintenance while clients write. Each test continues with the cluster that the previous one left.
 */
@Tag("systemd")
class SystemdTest extends ObservedCluster {
  private static final String PROCESSES = "pgrep -af '[p]ostgres|dev[.]regent' || [ $? = 1 ]";

  private InstallationPage page;
  private Path shared;

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithPgBouncer(topology, directory, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    require("createrepo_c", "createrepo-c");
    page = new InstallationPage();
    shared = directory.resolve("shared");
    boot("systemd", DATA_NODES, directory);
  }

  /** The machines have no network access, so their image contains all that apt would fetch. */
  @Test
  @Order(1)
  void pageInstallsPostgreSql() {
    for (String command : List.of(page.next("# apt-get install"), page.next("# systemctl"))) {
      DATA_NODES.forEach(node -> hosts.run(node, command));
    }
    DATA_NODES.forEach(node -> hosts.await(node, "! pgrep -x postgres"));
  }

  /** The repository is in the machines' shared directory, and is their only source of packages. */
  @Test
  @Order(2)
  void pageInstallsRegent() throws IOException {
    try (SigningKey key = new SigningKey()) {
      key.publish(shared.resolve("regent"), Packages.current());
    }
    onAll("rm /etc/apt/sources.list && cp /srv/shared/regent/regent.asc .");
    onAll(page.next("# install"));
    onAll(page.next("# echo").replace("https://packages.example.com", "file:/srv/shared"));
    onAll(page.next("# apt-get update"));
    onAll(page.next("# apt-get install"));
    assertThat(hosts.run(W, "systemctl is-enabled regent").strip()).isEqualTo("enabled");
  }

  @Test
  @Order(3)
  void pageCreatesTheCluster() {
    String create = page.next("# regent setup --database");
    String join = page.next("# regent setup --join");
    setUp(create, join, join);
    awaitRedundant();
    assertThat(hosts.await(A, page.next("# regent status"))).startsWith(page.next("orders: "));
    assertThat(hosts.run(B, "regent settings suggest"))
        .containsPattern("(?m)^work_mem +(\\d+MB) +\\1 ");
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
    createTable();
    hosts.run(A, page.next("# regent pooler enable"));
    assertThat(query(page.next("host="), "SELECT count(*) FROM writes")).isEqualTo("0");
    assertThat(hosts.run(A, "sudo -u postgres psql -Atc 'SELECT 42'")).contains("42");
    hosts.run(A, "install -d -o postgres /srv/shared/backups");
    hosts.run(A, page.next("# regent backup setup"));
    awaitRedundant();
  }

  @Test
  @Order(5)
  void pageSwitchesOver() throws IOException {
    NodeId standby = standby();
    String switchover = page.next("# regent switchover");
    String history = page.next("# regent history");
    var observed = observe("switchover", () -> hosts.run(A, switchover)).clean();
    assertThat(primary()).isEqualTo(standby);
    assertThat(hosts.run(A, history)).containsIgnoringCase("switchover");
    assertThat(hosts.run(A, page.next("# regent ui"))).contains(":7481/ui/#login=");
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
    restart("standby", standby());
  }

  @Test
  @Order(8)
  void restartingThePrimary() throws IOException {
    restart("primary", primary());
  }

  @Test
  @Order(9)
  void rebootingTheWitness() throws IOException {
    reboot("witness", W);
  }

  @Test
  @Order(10)
  void rebootingTheStandby() throws IOException {
    reboot("standby", standby());
  }

  @Test
  @Order(11)
  void rebootingThePrimary() throws IOException {
    reboot("primary", primary());
  }

  @Test
  @Order(12)
  void rebootingAllAtOnce() throws IOException {
    observe("reboot all three at once", () -> hosts.reboot(ALL)).clean();
  }

  @Test
  @Order(13)
  void restartingAndStoppingThePrimaryWithoutAStandby() throws IOException {
    NodeId primary = primary();
    NodeId standby = standby();
    Step step =
        () -> {
          hosts.run(standby, "systemctl stop regent");
          hosts.run(primary, "systemctl restart regent");
          query("host=" + Topology.VIP, "SELECT 1");
          hosts.run(primary, "systemctl stop regent");
          assertThat(hosts.run(primary, PROCESSES)).isEmpty();
          List.of(primary, standby).forEach(node -> hosts.run(node, "systemctl start regent"));
        };
    observe("restart and stop without a standby", step).clean();
  }

  @Test
  @Order(14)
  void stoppingRebootingAndStartingTheCluster() throws IOException {
    Step step =
        () -> {
          hosts.run(A, "regent stop --yes");
          DATA_NODES.forEach(node -> hosts.run(node, "! pgrep -ax postgres"));
          hosts.reboot(ALL);
          DATA_NODES.forEach(node -> hosts.run(node, "! pgrep -ax postgres"));
          hosts.await(A, "regent start");
        };
    observe("regent stop, reboot, regent start", step).clean();
  }

  /** The page asks for this. It also shows that the other tests would notice a crash. */
  @Test
  @Order(15)
  void cuttingThePrimarysPower() throws IOException {
    NodeId primary = primary();
    Step step =
        () -> {
          hosts.cutPower(primary);
          query("host=" + Topology.VIP, "SELECT 1");
          hosts.powerOn(primary);
        };
    assertThat(observe("cut the primary's power", step).crashes()).isNotEmpty();
    assertThat(standby()).isEqualTo(primary);
  }

  @Test
  @Order(16)
  void pageRunsADrill() {
    awaitRedundant();
    NodeId primary = primary();
    String drill = page.next("# regent drill");

    String report = hosts.run(A, "PGPASSWORD=%s %s".formatted(APP.password(), drill), "y\n");

    assertThat(report).contains("switchover", "postmaster-killed", "node-lost");
    assertThat(primary()).isEqualTo(primary);
    assertThat(page.remaining()).as("lines of the page that no test runs").isEmpty();
  }

  @Test
  @Order(17)
  void purgingAndStoppingLeavesNoProcess() {
    NodeId standby = standby();
    assertThat(hosts.run(standby, PROCESSES)).contains("GuardMain");
    unmountBorrowedVersions(standby);
    hosts.run(standby, "dpkg --purge regent && systemctl stop regent");
    assertThat(hosts.run(standby, PROCESSES)).isEmpty();
  }

  private void restart(String role, NodeId node) throws IOException {
    observe("restart the " + role, () -> hosts.run(node, "systemctl restart regent"))
        .clean()
        .withShortGap();
  }

  private void reboot(String role, NodeId node) throws IOException {
    observe("reboot the " + role, () -> hosts.reboot(List.of(node))).clean().withShortGap();
  }
}
