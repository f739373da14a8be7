package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.suite.SecurityEnable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster of the previous release under a real systemd, while clients write. */
@Tag("systemd")
class SystemdUpgradeTest extends ObservedCluster {
  @Override
  protected void start(Path directory) throws IOException {
    boot("sdupgrade", DATA_NODES, directory);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void upgradingThePackage(@TempDir Path checkout) throws IOException {
    Path previous = Packages.previous(checkout);
    Path current = Packages.current();
    for (NodeId node : ALL.reversed()) {
      install(previous, node);
      hosts.copy(current, node, "current.deb");
    }
    create();
    assertRefusedUntilSecured();

    // systemd complains about the previous release's guard, which runs in the service's group.
    var observed = observe("upgrade the package", this::upgrade).withoutCrash();
    String release = hosts.run(W, "cat /usr/lib/regent/current/version").strip();
    assertThat(hosts.await(W, "regent upgrade --check").lines())
        .filteredOn(line -> line.matches("[abw] .*"))
        .hasSize(ALL.size())
        .allMatch(line -> line.contains(release) && line.endsWith("nothing"));
    observed.withShortGap();
  }

  private void assertRefusedUntilSecured() {
    hosts.run(A, "regent pause");
    for (NodeId node : ALL) {
      hosts.run(node, "sed -Ei '%s' %s".formatted(SecuredMachines.WITHOUT_KEYS, CLUSTER_FILE));
      hosts.run(node, "systemctl restart regent");
    }
    hosts.await(A, "regent resume");
    for (NodeId node : List.of(A, W)) {
      assertRefused(hosts.attempt(node, "dpkg --install current.deb"), "regent security enable");
      assertThat(hosts.run(node, "regent version")).contains("0.5.0");
    }
    SecurityEnable.run(hosts, List.of(A, B, W), "");
    awaitRedundant();
  }

  /** Follows the steps of docs/operations/upgrades.md. */
  private void upgrade() {
    NodeId primary = primary();
    NodeId standby = standby();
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
