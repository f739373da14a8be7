package dev.regent.simulation.lab.trial;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A command that changes a running cluster, and its expected result.
 *
 * @param order the words after {@code regent}
 * @param primary the primary afterwards
 * @param dataNodes the data nodes afterwards, each of which votes
 */
record MembershipChange(String order, NodeId primary, List<NodeId> dataNodes) {
  /** The final {@code max_connections} of every server. The default is 100. */
  static final int CONNECTIONS = 200;

  MembershipChange {
    dataNodes = List.copyOf(dataNodes);
  }

  /**
   * Returns the changes in order: the cluster grows, its original data nodes leave, its mode
   * changes, and finally a setting changes that needs a restart of every server.
   *
   * @param primary the initial primary, which is removed
   * @param standby the initial standby, which is also removed
   * @param first the spare node that becomes the primary
   * @param second the other spare node, which takes over when the first is restarted
   */
  static List<MembershipChange> all(NodeId primary, NodeId standby, NodeId first, NodeId second) {
    List<NodeId> grown = List.of(primary, standby, first, second);
    List<NodeId> renewed = List.of(first, second);
    return List.of(
        new MembershipChange(
            "add-node --vote --node " + first, primary, List.of(primary, standby, first)),
        new MembershipChange("add-node --vote --node " + second, primary, grown),
        new MembershipChange("switchover --target " + first, first, grown),
        new MembershipChange(
            "remove-node --node " + primary, first, List.of(standby, first, second)),
        new MembershipChange("remove-node --node " + standby, first, renewed),
        new MembershipChange("set-mode --mode protection", first, renewed),
        new MembershipChange("set-mode --mode performance", first, renewed),
        new MembershipChange("settings set max_connections=" + CONNECTIONS, first, renewed),
        new MembershipChange("restart --pending", second, renewed));
  }

  /** Returns whether a cluster with these witnesses has reached the expected state. */
  boolean isDone(ClusterStatus status, List<NodeId> witnesses) {
    return status.primary().equals(Optional.of(primary))
        && sorted(status.dataNodes().stream()).equals(sorted(dataNodes.stream()))
        && sorted(status.voters().stream())
            .equals(sorted(Stream.concat(dataNodes.stream(), witnesses.stream())));
  }

  private static SortedSet<NodeId> sorted(Stream<NodeId> nodes) {
    return new TreeSet<>(nodes.toList());
  }
}
