package dev.regent.config.settings;

import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One primary and its standbys, as all nodes of the cell see them.
 *
 * <p><b>Invariants.</b> Lists are sorted by node, so that the order in a file means nothing. The
 * relations between the fields, and to the cell's nodes and lease, are those of {@link
 * ClusterRules}: a voter set that is being moved (L7) may be even for a while, one in a {@link
 * ClusterSettings} not.
 *
 * @param voters the nodes that hold the ledger and vote; odd
 * @param confirmations the wanted k: how many standbys confirm a commit in the synchronous modes
 * @param maxLagBytes how many bytes a failover may lose in {@code performance}
 */
public record DatabaseSettings(
    DatabaseName name,
    List<NodeId> voters,
    ProtectionMode mode,
    int confirmations,
    long maxLagBytes,
    List<DataNodeSettings> dataNodes,
    Optional<VipSettings> vip,
    RoleTimings timings,
    Optional<SiteSettings> site) {
  public DatabaseSettings {
    voters = voters.stream().sorted().toList();
    dataNodes = dataNodes.stream().sorted(Comparator.comparing(DataNodeSettings::node)).toList();
    Invariants.require(confirmations >= 1, "confirmations >= 1, got: " + confirmations);
    Invariants.require(maxLagBytes >= 0, "max lag >= 0 bytes, got: " + maxLagBytes);
  }

  /** The same database with the nodes that its ledger names by now. */
  public DatabaseSettings with(List<NodeId> voting, List<DataNodeSettings> copies) {
    return new DatabaseSettings(
        name, voting, mode, confirmations, maxLagBytes, copies, vip, timings, site);
  }

  /** The same database with the timings of another profile. */
  public DatabaseSettings with(RoleTimings next) {
    return new DatabaseSettings(
        name, voters, mode, confirmations, maxLagBytes, dataNodes, vip, next, site);
  }

  /** Voters and data nodes: all that have the ledger. */
  public List<NodeId> nodes() {
    return Stream.concat(voters.stream(), dataNodes.stream().map(DataNodeSettings::node))
        .distinct()
        .sorted()
        .toList();
  }

  /** The data nodes of this cell, and those of the other site. */
  public List<DataNodeSettings> servers() {
    return site.map(one -> Stream.concat(dataNodes.stream(), one.otherNodes().stream()).toList())
        .orElse(dataNodes);
  }

  /** The data node of that name, at either site. */
  public Optional<DataNodeSettings> server(NodeId node) {
    return dataNode(node)
        .or(() -> servers().stream().filter(one -> one.node().equals(node)).findFirst());
  }

  public boolean isVoter(NodeId node) {
    return voters.contains(node);
  }

  /** This node's copy; empty for a witness. */
  public Optional<DataNodeSettings> dataNode(NodeId node) {
    for (DataNodeSettings copy : dataNodes) {
      if (copy.node().equals(node)) {
        return Optional.of(copy);
      }
    }
    return Optional.empty();
  }

  /** The order in which voters stand for leadership: those without a copy first, then by name. */
  public List<NodeId> votersInOrder() {
    return voters.stream()
        .sorted(Comparator.comparing((NodeId voter) -> dataNode(voter).isPresent()))
        .toList();
  }
}
