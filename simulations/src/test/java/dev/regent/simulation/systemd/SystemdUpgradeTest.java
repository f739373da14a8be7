package dev.regent.simulation.systemd;

import static dev.regent.simulation.systemd.InstalledCluster.ALL;
import static dev.regent.simulation.systemd.InstalledCluster.W;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Upgrades a cluster of the previous release under a real systemd, while clients write. */
@Tag("process")
@Tag("systemd")
@ResourceLock("real nodes")
class SystemdUpgradeTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void upgradingThePackage(@TempDir Path disks, @TempDir Path checkout) throws IOException {
    InstalledCluster.assumeRoot();
    Path previous = Packages.previous(checkout);
    Path current = Packages.current();
    try (InstalledCluster cluster = new InstalledCluster("sdupgrade", disks)) {
      for (NodeId node : ALL) {
        cluster.hosts().copy(previous, node, "previous.deb");
        cluster.hosts().copy(current, node, "current.deb");
      }
      cluster.create("previous.deb");
      // systemd complains about the previous release's guard, which runs in the service's group.
      var observed = cluster.observe("upgrade the package", () -> upgrade(cluster)).withoutCrash();
      String release = cluster.hosts().run(W, "cat /usr/lib/regent/current/version").strip();
      assertThat(cluster.hosts().await(W, "regent upgrade --check").lines())
          .filteredOn(line -> line.matches("[abw] .*"))
          .hasSize(ALL.size())
          .allMatch(line -> line.contains(release) && line.endsWith("nothing"));
      observed.withShortGap();
    }
  }

  /** Follows the steps of docs/operations/upgrades.md. */
  private static void upgrade(InstalledCluster cluster) {
    SystemdHosts hosts = cluster.hosts();
    NodeId primary = cluster.primary();
    NodeId standby = cluster.standby();
    ALL.forEach(node -> hosts.run(node, "dpkg --install current.deb"));
    for (NodeId node : List.of(W, standby, primary)) {
      hosts.await(W, "regent upgrade --check");
      if (node.equals(primary)) {
        hosts.run(node, "regent switchover");
      }
      hosts.run(node, "systemctl restart regent");
    }
  }
}
