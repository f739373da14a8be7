package dev.regent.simulation.lab.trial;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A change of a running cell, as an operator orders it.
 *
 * @param order the words after {@code regent}
 * @param primary afterwards
 * @param dataNodes afterwards; each of them votes
 */
record MembershipChange(String order, NodeId primary, List<NodeId> dataNodes) {
  /** What every PostgreSQL has in the end; the usual is 100. */
  static final int CONNECTIONS = 200;

  MembershipChange {
    dataNodes = List.copyOf(dataNodes);
  }

  /**
   * Everything that a cell can change: it grows, its first machines go, then its mode changes, and
   * a setting that needs a restart of every PostgreSQL.
   *
   * @param primary at the beginning, on one of the two machines that go
   * @param standby on the other
   * @param first the spare machine that becomes the primary's
   * @param second the other one, which follows when that is restarted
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

  /** Whether a cell with these witnesses is as it is to be afterwards. */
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
