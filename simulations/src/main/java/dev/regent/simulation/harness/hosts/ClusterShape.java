package dev.regent.simulation.harness.hosts;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.script.ZoneLayout;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The layout of a cluster in a lab, where each node runs in its own network namespace. Failure
 * scenarios that need the same layout share a cluster.
 *
 * @param spares data nodes that run but are not members yet, and can be added
 * @param disk the kind of disk that holds each data node's files
 */
public record ClusterShape(
    List<NodeId> dataNodes,
    List<NodeId> witnesses,
    List<NodeId> spares,
    ClusterPlan.Terms terms,
    Disk disk,
    Zones zones) {
  /** The kind of disk that holds a data node's files; see {@link Disks}. */
  public enum Disk {
    /** The machine's own disk. */
    SHARED,
    /** A small disk in memory, which can be filled. */
    SMALL,
    /** A disk backed by a file, which can be stalled. */
    STALLABLE
  }

  /**
   * The zones of the nodes.
   *
   * @param routed whether each zone has a subnet behind a {@link Router}, which rules out a VIP
   */
  public record Zones(SortedMap<NodeId, Zone> ofNodes, boolean routed) {
    public static final Zones NONE = new Zones(new TreeMap<>(), false);
  }

  /** The documented ports. All nodes can use them, because each has its own address. */
  private static final NodePlan.Ports PORTS = new NodePlan.Ports(7480, 7400, 5432);

  public ClusterShape {
    dataNodes = List.copyOf(dataNodes);
    witnesses = List.copyOf(witnesses);
    spares = List.copyOf(spares);
  }

  /** Returns data nodes a and b and a witness w, with the default mode and profile. */
  public static ClusterShape usual() {
    return of(WorldSettings.usual(0));
  }

  private static ClusterShape of(WorldSettings settings) {
    return new ClusterShape(
        settings.dataNodes(),
        settings.witnesses(),
        settings.spares(),
        new ClusterPlan.Terms(
            settings.profile(),
            settings.mode(),
            settings.confirmations(),
            settings.priorities(),
            false),
        Disk.SHARED,
        new Zones(new TreeMap<>(settings.zones()), false));
  }

  /** Returns a cluster in the default mode whose zones are routed subnets. */
  public static ClusterShape routed(ZoneLayout layout, Profile profile) {
    WorldSettings settings = layout.of(WorldSettings.usual(0));
    return new ClusterShape(
        settings.dataNodes(),
        settings.witnesses(),
        List.of(),
        ClusterPlan.Terms.usual(profile),
        Disk.SHARED,
        new Zones(new TreeMap<>(settings.zones()), true));
  }

  /** Returns the shape that a scenario needs. */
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
    return new ClusterShape(dataNodes, witnesses, spares, terms, other, zones);
  }

  /** Returns the data nodes, including the spare ones. */
  List<NodeId> servers() {
    return Stream.concat(dataNodes.stream(), spares.stream()).toList();
  }

  /** Returns the names of all nodes. */
  public List<String> names() {
    return Stream.concat(servers().stream(), witnesses.stream()).map(NodeId::name).toList();
  }

  public Topology topology(String id) {
    Topology flat = Topology.of(id, servers(), witnesses);
    return zones.routed() ? flat.spreadOver(zones.ofNodes()) : flat;
  }

  /** Returns the cluster's plan, with each node in its own namespace. */
  public ClusterPlan plan(Topology topology, ClusterDirectory place, PostgresBinaries programs) {
    return new ClusterPlan(
        place,
        programs,
        terms,
        Optional.of(ClusterPlan.Vip.of(Topology.vip(), Topology.DEVICE))
            .filter(_ -> !zones.routed()),
        topology.nodes().stream().map(host -> node(topology, host, place)).toList(),
        ownSettings(),
        Optional.of(Topology.network()),
        List.of(),
        true,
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

  /**
   * Returns the settings for a node's own file, which override those in the ledger. In a cluster
   * with spare nodes, {@code max_connections} is left out, because {@code regent lab change} uses
   * such a cluster and changes that setting through the ledger.
   */
  private SortedMap<String, String> ownSettings() {
    SortedMap<String, String> own = settings();
    if (!spares.isEmpty()) {
      own.remove("max_connections");
    }
    return own;
  }

  /**
   * Returns PostgreSQL's settings in a lab. {@code max_connections} leaves room for sessions that
   * clients abandon while their commits wait for a standby.
   */
  public static SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("max_connections", "200");
    settings.put("shared_buffers", "64MB");
    settings.put("max_wal_size", "128MB");
    return settings;
  }
}
