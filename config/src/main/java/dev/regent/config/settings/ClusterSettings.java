package dev.regent.config.settings;

import dev.regent.config.settings.check.InvalidSettings;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The settings that are the same on all nodes, which compare them by their {@link SettingsHash}.
 *
 * <p>The constructor enforces {@link ClusterRules}, and sorts the lists by name.
 *
 * @param name the cluster's name, which the Akka cluster also uses
 * @param security empty in an open cluster, which accepts commands from any client that reaches its
 *     ports, and therefore runs only on loopback addresses
 */
public record ClusterSettings(
    String name,
    List<NodeSettings> nodes,
    LeaseTimings lease,
    ElectionTimings election,
    List<DatabaseSettings> databases,
    Optional<ClusterSecurity> security) {
  public ClusterSettings {
    Invariants.require(
        ValueFormats.isClusterName(name),
        "the cluster's name is " + ValueFormats.CLUSTER_NAME_ALLOWED + ", got: " + name);
    nodes = nodes.stream().sorted(Comparator.comparing(NodeSettings::id)).toList();
    databases =
        databases.stream()
            .sorted(Comparator.comparing(database -> database.name().name()))
            .toList();
    InvalidSettings.throwIfAny(
        ClusterRules.violations(
            nodes, databases, new ClusterRules.Clockwork(lease, election), security));
  }

  public Optional<NodeSettings> node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  public Optional<DatabaseSettings> database(DatabaseName wanted) {
    return databases.stream().filter(database -> database.name().equals(wanted)).findFirst();
  }

  /** Returns why no node may start, if other machines could reach a cluster without keys (C1). */
  public Optional<String> lackOfKeys() {
    return nodes.stream()
        .map(NodeSettings::host)
        .filter(host -> security.isEmpty() && !ValueFormats.isLoopback(host))
        .findFirst()
        .map(
            ("this cluster has no node keys, so any machine that can reach %s could control it;"
                    + " run regent security enable on a data node")
                ::formatted);
  }

  /** Returns the nodes of a database as this configuration describes them. */
  public List<Member> members(DatabaseSettings database) {
    return nodes.stream()
        .filter(node -> database.nodes().contains(node.id()))
        .map(node ->
            new Member(
                node.id(),
                node.clusterEndpoint(),
                node.httpEndpoint(),
                database
                    .dataNode(node.id())
                    .map(copy -> new Member.Copy(copy.endpoint(), copy.priority())),
                database.isVoter(node.id()),
                false,
                database
                    .dataNode(node.id())
                    .map(DataNodeSettings::firstTags)
                    .filter(tags -> !tags.equals(NodeTags.NONE)),
                Optional.empty(),
                node.zone()))
        .toList();
  }

  /**
   * Returns the UDP endpoint at which a node answers lease renewals. The first database uses the
   * same port number as the node's cluster port, and each further database uses the next number.
   */
  public Endpoint keeperEndpoint(NodeSettings node, DatabaseName database) {
    int index = databases.stream().map(DatabaseSettings::name).toList().indexOf(database);
    return new Endpoint(node.host(), Math.min(node.clusterPort() + index, Character.MAX_VALUE));
  }

  /** Returns whether the node's key has been revoked, although it is still listed (K6). */
  public boolean isExcluded(NodeId id) {
    return security.filter(keys -> keys.isExcluded(id)).isPresent();
  }

  public List<NodeSettings> admittedNodes() {
    return nodes.stream().filter(node -> !isExcluded(node.id())).toList();
  }

  /** Returns whether the node is a voter of any database. */
  public boolean isVoter(NodeId id) {
    return databases.stream().anyMatch(database -> database.isVoter(id));
  }

  public boolean isDataNode(NodeId id) {
    return node(id).filter(node -> node.role() == NodeRole.DATA).isPresent();
  }
}
