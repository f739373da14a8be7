package dev.regent.simulation.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.ContainerHosts;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.hosts.Podman;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.suite.FaultRunner;
import dev.regent.simulation.suite.OrderedSteps;
import dev.regent.simulation.systemd.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Builds Regent's image and runs a cluster of three containers while a client writes to a
 * hypertable. The primary's container is stopped, killed and paused, and the lab's faults follow.
 */
@Tag("containers")
class ContainersTest extends OrderedSteps {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");

  private static final String CLUSTER =
      """
      regent.cluster {
        name = shop
        nodes = [
          { name = a, role = data, host = 192.0.2.11 }
          { name = b, role = data, host = 192.0.2.12 }
          { name = w, role = witness, host = 192.0.2.31 }
        ]
        databases = [ {
          name = orders, voters = [a, b, w], data-nodes = [ { node = a }, { node = b } ]
          vip { address = "192.0.2.100/24", device = eth0 }
        } ]
      }
      """;
  private static final String SERVER =
      """
      regent.node.postgres = [ {
        database = orders, data-directory = /var/lib/postgresql/regent/orders
        settings { shared_preload_libraries = timescaledb, "timescaledb.telemetry_level" = "off" }
      } ]
      """;

  private ContainerHosts hosts;
  private FaultRunner faults;
  private TimescaleJobs jobs;

  @Override
  protected void start(Path directory) throws IOException {
    require("podman", "podman");
    require("runc", "runc");
    require("debootstrap", "debootstrap");
    Podman.install(directory, directory.toString());
    closeLater(() -> Podman.uninstall(directory));
    Podman.run(directory, Podman.importDebian(System.out::println));
    Podman.run(
        directory,
        ("REGENT_SKIP_BUILD=1 REGENT_BASE_IMAGE=localhost/debian JAVA_HOME='%s'"
                + " flock -o '%s' '%s' package image")
            .formatted(System.getProperty("java.home"), Packages.LOCK, ROOT.resolve("regent")));
    Topology topology = Topology.of("containers", List.of(A, B), List.of(W));
    hosts = closeLater(ContainerHosts.create(topology, directory));
    for (NodeId node : List.of(A, B, W)) {
      Files.writeString(
          hosts.disk(node).resolve("etc/node.conf"),
          "regent.self = %s\n%s%s".formatted(node, CLUSTER, node.equals(W) ? "" : SERVER));
    }
    secure(directory, topology);
    List.of(A, B, W).forEach(hosts::powerOn);
  }

  /** Runs {@code regent security enable} in temporary containers, as the manual says. */
  private void secure(Path directory, Topology topology) {
    Podman.run(
        directory,
        """
        cd '%s'
        enable() {
          podman run --rm -i --network "ns:/run/netns/$2" --entrypoint regent \\
            -v "$PWD/$1/etc:/etc/regent" -v "$PWD/$1/state:/var/lib/regent" \\
            regent security enable "${@:3}"
        }
        join() {
          until grep -A3 "^On $1, run" printed | tail -n +4 | grep . >"$1.token"; do sleep 1; done
          enable "$@" --join 192.0.2.11 --token-file /dev/stdin <"$1.token"
        }
        : >printed
        join b %s & join w %s & enable a %s >printed && wait
        """
            .formatted(
                directory,
                topology.namespace("b"),
                topology.namespace("w"),
                topology.namespace("a")));
  }

  @Test
  @Order(1)
  void theContainersFormARedundantCluster() throws IOException {
    hosts.awaitOutput(A, "regent status", "is the primary, redundant");
    hosts.run(A, "cat >/tmp/rules; regent hba set /tmp/rules", LaunchedCluster.RULES);
    faults = closeLater(new FaultRunner(LaunchedCluster.secured(hosts)));
  }

  @Test
  @Order(2)
  void onlyRootCanChangeTheGuardsFiles() {
    assertThat(hosts.run(A, "stat -c '%U %a' /run/regent").strip()).isEqualTo("root 755");
  }

  @Test
  @Order(3)
  void timescaleDbRunsItsJobs() {
    jobs = new TimescaleJobs(faults);
    jobs.awaitRun();
  }

  @Test
  @Order(4)
  void survivesAStoppedContainer() {
    faults.failOver("podman stop", node -> hosts.podman("stop", node), hosts::powerOn);
    jobs.awaitRun();
  }

  @Test
  @Order(5)
  void survivesAKilledContainer() {
    faults.failOver("podman kill", node -> hosts.podman("kill", node), hosts::powerOn);
    jobs.awaitRun();
  }

  @Test
  @Order(6)
  void survivesAPausedContainer() {
    faults.failOver(
        "podman pause", node -> hosts.podman("pause", node), node -> hosts.podman("unpause", node));
    jobs.awaitRun();
  }

  @Test
  @Order(7)
  void switchesOver() {
    faults.failOver("regent switchover", node -> hosts.run(node, "regent switchover"), _ -> {});
    jobs.awaitRun();
    jobs.printErrors();
  }

  @ParameterizedTest
  @MethodSource("dev.regent.simulation.suite.FaultRunner#labFaults")
  @Order(8)
  void survives(String fault) {
    faults.run(fault);
  }

  @Test
  @Order(9)
  void noRowInTheHypertableIsLost() {
    faults.assertNoRowIsLost();
  }
}
