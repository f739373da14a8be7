package dev.regent.simulation.demo;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.NodeFiles;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.os.FreePorts;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Chooses the addresses, ports and PostgreSQL settings of the demo's three nodes. */
final class DemoPlanner {
  static final List<String> NODES = List.of("a", "b", "w");

  private static final int HTTP = 7480;
  private static final int CLUSTER = 7400;
  private static final int POSTGRES = 5432;

  /**
   * The number of consecutive ports that a node needs for cluster traffic: the configured port, and
   * the next one for cluster membership.
   */
  private static final int CLUSTER_PORTS = 2;

  private final DemoOptions options;
  private final PostgresBinaries programs;
  private final Consumer<String> say;

  DemoPlanner(DemoOptions options, PostgresBinaries programs, Consumer<String> say) {
    this.options = options;
    this.programs = programs;
    this.say = say;
  }

  /** Returns the plan. It avoids ports that are in use, so stop leftover processes first. */
  ClusterPlan plan(ClusterDirectory place) {
    FreePorts ports = new FreePorts();
    return new ClusterPlan(
        place,
        programs,
        ClusterPlan.Terms.installed(
            options.profile().equals("fast") ? Profile.FAST : Profile.DEFAULT),
        options.vip().map(address -> ClusterPlan.Vip.of(address, "lo")),
        List.of(
            node(place.files("a"), "127.0.0.11", ports),
            node(place.files("b"), "127.0.0.12", ports),
            node(place.files("w"), "127.0.0.13", ports)),
        settings(),
        Optional.empty(),
        List.of(),
        options.mode() == DemoOptions.Mode.POOLER,
        List.of());
  }

  /**
   * Returns PostgreSQL settings that need little memory. For {@code --drill}, {@code
   * shared_buffers} is larger, because one of the faults is a switchover with 300 MB of dirty
   * pages.
   */
  private Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("max_connections", "50");
    settings.put("max_wal_size", "4GB");
    settings.put("checkpoint_timeout", "15min");
    settings.put("shared_buffers", options.mode() == DemoOptions.Mode.DRILL ? "512MB" : "64MB");
    return settings;
  }

  private NodePlan node(NodeFiles files, String address, FreePorts ports) {
    String name = files.id().name();
    boolean witness = name.equals("w");
    return new NodePlan(
        files.id(),
        witness,
        address,
        new NodePlan.Ports(
            said(name, "HTTP", HTTP, new FreePorts().find(HTTP, List.of(address))),
            said(
                name,
                "cluster",
                CLUSTER,
                new FreePorts().find(CLUSTER, CLUSTER_PORTS, List.of(address))),
            witness ? storePort(name, address) : postgresPort(name, address, ports)),
        files,
        Optional.empty());
  }

  private int storePort(String name, String address) {
    int wanted = WitnessPlan.DEFAULT_PORT;
    return said(name, "the WAL store", wanted, new FreePorts().find(wanted, List.of(address)));
  }

  // Daemons connect to their server on 127.0.0.1, so two servers here cannot share a port.
  private int postgresPort(String name, String address, FreePorts ports) {
    int wanted = name.equals("a") ? POSTGRES : POSTGRES + 1;
    return said(name, "PostgreSQL", wanted, ports.find(wanted, List.of(address, "127.0.0.1")));
  }

  private int said(String node, String what, int wanted, int found) {
    if (wanted != found) {
      say.accept(
          "port %d is taken: %s of node %s listens on %d".formatted(wanted, what, node, found));
    }
    return found;
  }
}
