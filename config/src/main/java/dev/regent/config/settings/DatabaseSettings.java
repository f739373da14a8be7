package dev.regent.config.settings;

import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.witness.WitnessPlan;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The shared settings of one primary and its standbys.
 *
 * <p>The lists are sorted by node, so that their order in a file does not matter. This record does
 * not check the fields against each other, or against the cluster's nodes and lease. {@link
 * ClusterRules} does that.
 *
 * @param voters the nodes that hold the ledger and vote
 * @param confirmations the desired number of standbys that confirm each commit in the synchronous
 *     modes. The safety rules call this number k.
 * @param maxLagBytes how many bytes of WAL a failover may lose in the mode {@code performance}
 * @param witnessWal the witness that keeps WAL when the cluster is formed
 * @param hasDefaultMode whether the files name no mode. A cluster that an earlier release has
 *     formed from such files is in availability mode.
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
    Optional<SiteSettings> site,
    Optional<WitnessPlan> witnessWal,
    boolean hasDefaultMode) {
  public DatabaseSettings {
    voters = voters.stream().sorted().toList();
    dataNodes = dataNodes.stream().sorted(Comparator.comparing(DataNodeSettings::node)).toList();
    Invariants.require(confirmations >= 1, "confirmations >= 1, got: " + confirmations);
    Invariants.require(maxLagBytes >= 0, "max lag >= 0 bytes, got: " + maxLagBytes);
  }

  /**
   * Returns these settings with other voters and data nodes, such as those that the ledger or the
   * trust list names.
   */
  public DatabaseSettings with(List<NodeId> voting, List<DataNodeSettings> copies) {
    return new DatabaseSettings(
        name,
        voting,
        mode,
        confirmations,
        maxLagBytes,
        copies,
        vip,
        timings,
        site,
        witnessWal,
        hasDefaultMode);
  }

  /** Returns these settings with the timings of another profile. */
  public DatabaseSettings with(RoleTimings next) {
    return new DatabaseSettings(
        name,
        voters,
        mode,
        confirmations,
        maxLagBytes,
        dataNodes,
        vip,
        next,
        site,
        witnessWal,
        hasDefaultMode);
  }

  /**
   * Returns a warning for the owner of a new cluster whose commits wait as soon as one standby is
   * away, or that could not get the default mode.
   */
  public Optional<String> lackOfReserve() {
    if (hasDefaultMode && mode != ProtectionMode.PROTECTION) {
      return Optional.of(
          ("%s has too few standbys for protection mode, so it runs in availability mode, in which"
                  + " a commit may be on one machine only; add a standby, or write that mode")
              .formatted(name));
    }
    boolean waits =
        mode == ProtectionMode.PROTECTION
            && witnessWal.isEmpty()
            && DataNodes.standbysThatMayConfirm(dataNodes) <= confirmations;
    return Optional.of(
            ("commits in %s will wait whenever a data node is away, because no witness keeps WAL;"
                    + " add a standby, or choose availability mode")
                .formatted(name))
        .filter(_ -> waits);
  }

  /** Returns the voters and the data nodes, all of which have a replica of the ledger. */
  public List<NodeId> nodes() {
    return Stream.concat(voters.stream(), dataNodes.stream().map(DataNodeSettings::node))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the data nodes of this cluster and those of the other site. */
  public List<DataNodeSettings> servers() {
    return site.map(one -> Stream.concat(dataNodes.stream(), one.otherNodes().stream()).toList())
        .orElse(dataNodes);
  }

  /** Returns the data node with this name, at either site. */
  public Optional<DataNodeSettings> server(NodeId node) {
    return dataNode(node)
        .or(() -> servers().stream().filter(one -> one.node().equals(node)).findFirst());
  }

  public boolean isVoter(NodeId node) {
    return voters.contains(node);
  }

  /**
   * Returns the settings of a node's server, or nothing if the node is not a data node of this
   * database at this site.
   */
  public Optional<DataNodeSettings> dataNode(NodeId node) {
    for (DataNodeSettings copy : dataNodes) {
      if (copy.node().equals(node)) {
        return Optional.of(copy);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the voters in the order in which they stand for election: witnesses first, then by
   * name.
   */
  public List<NodeId> votersInOrder() {
    return voters.stream()
        .sorted(Comparator.comparing((NodeId voter) -> dataNode(voter).isPresent()))
        .toList();
  }
}
