package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which cell a lab has; scenarios of the same shape run on the same one.
 *
 * @param spares data nodes that run, and that the cell has not heard of: they can be added
 * @param disk what each data node's files are on
 */
public record ClusterShape(
    List<NodeId> dataNodes,
    List<NodeId> witnesses,
    List<NodeId> spares,
    ClusterPlan.Terms terms,
    Disk disk) {
  /** What a data node's files are on, see {@link Disks}. */
  public enum Disk {
    /** The machine's own. */
    SHARED,
    /** A small one in memory, which can be filled. */
    SMALL,
    /** One in a file, which can be stalled. */
    STALLABLE
  }

  /** The ports that are said in documents: here every node has an address of its own. */
  private static final NodePlan.Ports PORTS = new NodePlan.Ports(7480, 7400, 5432);

  public ClusterShape {
    dataNodes = List.copyOf(dataNodes);
    witnesses = List.copyOf(witnesses);
    spares = List.copyOf(spares);
  }

  /** Two data nodes a and b, a witness w, the default mode and profile. */
  public static ClusterShape usual() {
    return of(WorldSettings.usual(0));
  }

  private static ClusterShape of(WorldSettings settings) {
    return new ClusterShape(
        settings.dataNodes(),
        settings.witnesses(),
        settings.spares(),
        new ClusterPlan.Terms(
            settings.profile(), settings.mode(), settings.confirmations(), settings.priorities()),
        Disk.SHARED);
  }

  /** That of a scenario. */
  public static ClusterShape of(Scenario scenario) {
    return of(scenario.settings())
        .with(
            does(scenario, StepVerb.FILL_DISK)
                ? Disk.SMALL
                : does(scenario, StepVerb.STALL_DISK) ? Disk.STALLABLE : Disk.SHARED);
  }

  private static boolean does(Scenario scenario, StepVerb verb) {
    return scenario.steps().stream().anyMatch(step -> step.verb() == verb);
  }

  public ClusterShape with(Disk other) {
    return new ClusterShape(dataNodes, witnesses, spares, terms, other);
  }

  /** Every host that has or gets a server. */
  List<NodeId> servers() {
    return Stream.concat(dataNodes.stream(), spares.stream()).toList();
  }

  /** All nodes' names. */
  public List<String> names() {
    return Stream.concat(servers().stream(), witnesses.stream()).map(NodeId::name).toList();
  }

  public Topology topology(String id) {
    return Topology.of(id, servers(), witnesses);
  }

  /** The cell's plan: each node in its namespace, the VIP on its interface. */
  public ClusterPlan plan(Topology topology, ClusterDirectory place, PostgresBinaries programs) {
    return new ClusterPlan(
        place,
        programs,
        terms,
        Optional.of(ClusterPlan.Vip.of(Topology.vip(), Topology.DEVICE)),
        topology.nodes().stream().map(host -> node(topology, host, place)).toList(),
        ownSettings(),
        Optional.of(Topology.network()),
        List.of(),
        false,
        spares);
  }

  private static NodePlan node(Topology topology, Host host, ClusterDirectory place) {
    return new NodePlan(
        new NodeId(host.name()),
        host.kind() == Host.Kind.WITNESS,
        host.address(),
        PORTS,
        place.files(host.name()),
        Optional.of(topology.namespace(host.name())));
  }

  /** A node's file overrides the ledger: what a cell may change that grows is not in it. */
  private SortedMap<String, String> ownSettings() {
    SortedMap<String, String> own = settings();
    if (!spares.isEmpty()) {
      own.remove("max_connections");
    }
    return own;
  }

  /** Room for the sessions that clients give up while their commits wait for a standby. */
  public static SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("max_connections", "200");
    settings.put("shared_buffers", "64MB");
    settings.put("max_wal_size", "128MB");
    return settings;
  }
}
