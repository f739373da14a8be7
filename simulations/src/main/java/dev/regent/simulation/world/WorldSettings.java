package dev.regent.simulation.world;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.SiteSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import dev.regent.simulation.world.node.Fidelity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The configuration of a world.
 *
 * @param dataNodes the nodes that run PostgreSQL
 * @param witnesses the voters that do not run PostgreSQL
 * @param clocksDiffer whether each clock drifts at a random rate within rho
 * @param writesEach the virtual milliseconds between the clients' attempts to write on a data node
 * @param priorities the priorities of the data nodes in their order; a missing one is 100
 * @param spares running data nodes that are not members yet, and can be added
 * @param fidelity whether the decision code of the voters and agents runs directly or inside the
 *     daemon's real actors
 * @param guardsRenew whether the voters have keepers (G1). Without them the cluster behaves as it
 *     does behind a firewall that drops the UDP datagrams of lease renewals.
 * @param zones the zones in the configuration files; a missing node has none
 */
public record WorldSettings(
    long seed,
    List<NodeId> dataNodes,
    List<NodeId> witnesses,
    ProtectionMode mode,
    int confirmations,
    Profile profile,
    boolean clocksDiffer,
    long writesEach,
    List<Integer> priorities,
    List<NodeId> spares,
    Fidelity fidelity,
    boolean guardsRenew,
    SortedMap<NodeId, Zone> zones) {

  private static final int USUAL_PRIORITY = 100;

  /** Returns two data nodes a and b and a witness w, in the default mode and profile. */
  public static WorldSettings usual(long seed) {
    return new WorldSettings(
        seed,
        List.of(new NodeId("a"), new NodeId("b")),
        List.of(new NodeId("w")),
        ProtectionMode.AVAILABILITY,
        1,
        Profile.DEFAULT,
        true,
        60,
        List.of(),
        List.of(),
        Fidelity.CORE,
        false,
        Collections.emptySortedMap());
  }

  public WorldSettings in(ProtectionMode other) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        other,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        guardsRenew,
        zones);
  }

  public WorldSettings with(Profile other) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        confirmations,
        other,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        guardsRenew,
        zones);
  }

  public WorldSettings at(Fidelity other) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        other,
        guardsRenew,
        zones);
  }

  /** Returns a copy with this number of synchronous standbys. */
  public WorldSettings confirmedBy(int standbys) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        standbys,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        guardsRenew,
        zones);
  }

  /**
   * Returns a copy in which the voters have keepers, so that the primary's guard also renews the
   * lease (G1).
   */
  public WorldSettings withGuardsRenewing() {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        true,
        zones);
  }

  /** Returns a copy with three data nodes and no witness. */
  public WorldSettings threeDataNodes() {
    return withNodes(List.of(new NodeId("a"), new NodeId("b"), new NodeId("c")), List.of());
  }

  /** Returns the same settings for the data nodes c and d and the witness v. */
  WorldSettings secondSite() {
    return withNodes(List.of(new NodeId("c"), new NodeId("d")), List.of(new NodeId("v")));
  }

  public WorldSettings withNodes(List<NodeId> withData, List<NodeId> withoutData) {
    return new WorldSettings(
        seed,
        withData,
        withoutData,
        mode,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        guardsRenew,
        zones);
  }

  /** Returns a copy with spare machines that can be added. */
  public WorldSettings withSpares(List<NodeId> waiting) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        waiting,
        fidelity,
        guardsRenew,
        zones);
  }

  /** Returns a copy whose nodes are in these zones. */
  public WorldSettings inZones(SortedMap<NodeId, Zone> others) {
    return new WorldSettings(
        seed,
        dataNodes,
        witnesses,
        mode,
        confirmations,
        profile,
        clocksDiffer,
        writesEach,
        priorities,
        spares,
        fidelity,
        guardsRenew,
        others);
  }

  /** Returns the nodes that the configuration files put into this zone. */
  public List<NodeId> nodesIn(Zone zone) {
    return zones.keySet().stream().filter(node -> zone.equals(zones.get(node))).toList();
  }

  /** Returns the zones of the configuration files, sorted by name. */
  public List<Zone> zoneNames() {
    return zones.values().stream().distinct().sorted().toList();
  }

  /** Returns the settings in a node's configuration file. A spare's file also lists the spare. */
  DatabaseSettings database(NodeId self) {
    List<DataNodeSettings> copies = new ArrayList<>(database().dataNodes());
    if (spares.contains(self)) {
      copies.add(new DataNodeSettings(self, new Endpoint(self.name(), 5432), USUAL_PRIORITY));
    }
    return database().with(voters(), copies);
  }

  /** Returns the members that a node's configuration file lists. */
  List<Member> members(NodeId self) {
    DatabaseSettings file = database(self);
    return file.nodes().stream()
        .map(node ->
            new Member(
                node,
                new Endpoint(node.name(), 7400),
                new Endpoint(node.name(), 7480),
                file.dataNode(node).map(copy -> new Member.Copy(copy.endpoint(), copy.priority())),
                file.isVoter(node),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.ofNullable(zones.get(node))))
        .toList();
  }

  DatabaseSettings database() {
    return database(Optional.empty());
  }

  DatabaseSettings database(Optional<SiteSettings> site) {
    return new DatabaseSettings(
        new DatabaseName("db"),
        voters(),
        mode,
        confirmations,
        16L << 20,
        dataNodes.stream()
            .map(
                node -> new DataNodeSettings(node, new Endpoint(node.name(), 5432), priority(node)))
            .toList(),
        Optional.of(VipSettings.of("10.0.0.100/24", "eth0")),
        profile.roles(),
        site,
        Optional.empty(),
        false);
  }

  private int priority(NodeId node) {
    int place = dataNodes.indexOf(node);
    return place < priorities.size() ? priorities.get(place) : USUAL_PRIORITY;
  }

  List<NodeId> voters() {
    return Stream.concat(witnesses.stream(), dataNodes.stream()).toList();
  }
}
