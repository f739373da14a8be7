package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the outages of one cluster whose servers run in containers and on the hosts by turns,
 * with the same binaries. Only a benchmark run repeats the measurements.
 */
@Tag("moving-speed")
class ContainerSpeedTest extends ContainerDeployment {
  static final String MAKE_IMAGE =
      "source '%s'; make_tree tree postgresql-%s; tar -c -C tree . | podman import -q - database"
          + " && rm -r tree";

  private final Map<String, List<Long>> outages = new TreeMap<>();
  private FaultRunner faults;
  private String containerSettings;

  @Override
  protected void start(Path directory) throws IOException {
    bootWithPodman(directory);
    for (NodeId node : dataNodes) {
      hosts.run(
          node,
          MAKE_IMAGE.formatted(
              ROOT.resolve("node-agent/src/package/debian-tree"), Path.of(bin).getName(3)));
      createContainer(node, "-v /etc/passwd:/etc/passwd:ro");
    }
    containerSettings = CONTAINER_SETTINGS.formatted(hosts.run(A, "id -u postgres").strip());
  }

  @Test
  @Order(1)
  void regentCreatesAClusterInContainers() {
    configure(VIP_SETTING, containerSettings);
    cluster.nodes().forEach(hosts::enableDaemon);
    awaitRedundant();
    hosts.run(A, "cat >rules; regent hba set rules", LaunchedCluster.RULES);
    faults = closeLater(new FaultRunner(cluster));
  }

  static Stream<String> places() {
    return BENCHMARK
        ? Stream.of("host", "container", "container", "host")
        : Stream.of("host", "container");
  }

  @ParameterizedTest
  @MethodSource("places")
  @Order(2)
  void measuresOutages(String place) {
    configure(VIP_SETTING, place.equals("host") ? "" : containerSettings);
    for (NodeId node : dataNodes) {
      stopDaemon(node);
      hosts.enableDaemon(node);
      hosts.awaitOutput(node, curl(""), "\"redundant\":true");
    }
    // Each server moves to its new place when it is restarted.
    dataNodes.forEach(_ -> faults.run("switchover"));
    for (NodeId node : dataNodes) {
      String check = "test -e /proc/%s/root/run/.containerenv".formatted(postmaster(node));
      assertThat(hosts.attempt(node, check).code() == 0 ? "container" : "host").isEqualTo(place);
    }
    for (int round = 0; round < (BENCHMARK ? 4 : 1); round++) {
      for (String fault : List.of("postmaster-killed", "switchover")) {
        outages
            .computeIfAbsent(fault + ", " + place, _ -> new ArrayList<>())
            .add(faults.run(fault).outageMs());
      }
    }
  }

  @Test
  @Order(3)
  void noRowThroughTheVipIsLost() {
    outages.forEach((what, millis) ->
        System.out.printf("%s: %s ms%n", what, millis.stream().sorted().toList()));
    faults.assertNoRowIsLost();
  }
}
