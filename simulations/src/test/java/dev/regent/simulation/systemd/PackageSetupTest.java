package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.hosts.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Makes a cluster with {@code regent setup}, adds a fourth machine, and loses the primary's. */
@Tag("package-setup")
class PackageSetupTest extends PackagedCluster {
  private Path disks;
  private CompletableFuture<String> invitation;

  @Override
  protected void start(Path directory) throws IOException {
    disks = directory;
    boot("setup", List.of(A, B, C), directory);
    install();
    if (ClassLists.ARE_RECORDED) {
      machines().forEach(node -> hosts.run(node, ClassLists.START_RECORDING));
    }
  }

  @Test
  @Order(1)
  void setupMakesARedundantCluster() {
    setUp();
  }

  @Test
  @Order(2)
  void debiansOwnPostgreSqlNoLongerStarts() {
    for (NodeId node : List.of(A, B)) {
      assertThat(hosts.run(node, "cat /etc/postgresql/*/main/start.conf").lines())
          .isNotEmpty()
          .doesNotContain("auto");
    }
  }

  @Test
  @Order(2)
  void postgreSqlPreloadsThePackagesCommitLibrary() {
    for (NodeId node : List.of(A, B)) {
      assertThat(hosts.await(node, "sudo -iu postgres psql -Atc 'SHOW shared_preload_libraries'"))
          .containsPattern("/usr/lib/regent/.*/regent_commit.so");
    }
  }

  @Test
  @Order(3)
  void aClientWritesThroughTheVip() {
    admitClients();
  }

  @Test
  @Order(4)
  void aClientVerifiesPostgreSqlAtTheVip() {
    trustAuthorityOf(A);
    hosts.run(W, "PGSSLMODE=verify-full PGSSLROOTCERT=" + AUTHORITY + " " + throughVip("SELECT 1"));
  }

  @Test
  @Order(5)
  void theHttpsCertificateNamesTheVip() {
    awaitStatus(
        200,
        verified(
            "--connect-to ::%s: https://%s:7481/primary"
                .formatted(hosts.address(A), Topology.VIP)));
  }

  @Test
  @Order(6)
  void theWitnessHasNoCertificateFromTheAuthority() {
    assertThat(curl(verified("https://%s:7481/liveness".formatted(hosts.address(W)))))
        .contains("certificate");
  }

  @Test
  @Order(7)
  void theDaemonUsesItsClassDataArchive() throws IOException {
    assumeFalse(ClassLists.ARE_RECORDED, "recording switches the archive off");
    long daemon = hosts.processes(W, LaunchedCluster.DAEMON).getFirst();
    assertThat(Files.readString(Path.of("/proc/" + daemon, "maps"))).contains("/node.jsa");
  }

  /** No JVM can start with that option. */
  @Test
  @Order(8)
  void statusStartsNoJvm() {
    hosts.awaitOutput(W, "JAVA_TOOL_OPTIONS=-Xnone regent status", "a is the primary");
  }

  @Test
  @Order(9)
  void doctorAcceptsAHealthyCluster() {
    assertThat(hosts.run(B, "regent doctor")).doesNotContainPattern("(?m)^look +(vip|machine-id)");
  }

  @Test
  @Order(10)
  void doctorDetectsAClonedMachine() {
    String own = hosts.run(B, "cat /etc/machine-id");
    hosts.write(B, "/etc/machine-id", hosts.run(A, "cat /etc/machine-id"));
    String diagnosis = hosts.run(B, "regent doctor");
    hosts.write(B, "/etc/machine-id", own);
    assertThat(diagnosis).contains("the same as that of a");
  }

  @Test
  @Order(11)
  void anInvitedMachineJoins() {
    invitation = invite();
  }

  @Test
  @Order(12)
  void theNewMachineBecomesAStandby() {
    invitation.join();
    hosts.awaitOutput(W, "regent status", "a is the primary, redundant(?s:.*)^ *c .*streaming");
  }

  @Test
  @Order(13)
  void aStandbyTakesOverFromTheLostPrimary() {
    hosts.cutPower(A);
    writeRow();
    hosts.awaitOutput(W, "regent status", "[bc] is the primary");
  }

  @Test
  @Order(14)
  void noRowIsLost() throws IOException {
    assertThat(hosts.run(W, throughVip("SELECT DISTINCT id FROM rows ORDER BY id")).lines())
        .containsExactly("1", "2");
    if (ClassLists.ARE_RECORDED) {
      hosts.awaitOutput(B, "regent status --database orders", "redundant");
      hosts.run(B, "regent history && regent help");
      hosts.await(B, "regent switchover --yes");
      ClassLists.rewrite(machines().stream().map(node -> disks.resolve(node.name())).toList());
    }
  }
}
