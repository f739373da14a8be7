package dev.regent.simulation.liveness;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.script.Cluster;
import java.util.ArrayList;
import java.util.List;

/**
 * A partial failure of a network of three nodes.
 *
 * @param name a short description
 * @param third the node that is at neither end of the cut link. If the failure is that one node
 *     cannot receive or cannot send at all, it is the first of the other two nodes.
 */
public record Cut(String name, List<Direction> directions, NodeId third) {

  /** One direction of the link between two nodes. */
  public record Direction(NodeId from, NodeId to) {}

  /**
   * Returns the 15 failures that leave at least two of the three nodes connected: each of the 3
   * links is cut in both directions, each of the 6 directions is cut alone, each of the 3 nodes
   * cannot receive, and each of them cannot send.
   */
  public static List<Cut> all(List<NodeId> nodes) {
    List<Cut> all = new ArrayList<>();
    for (NodeId one : nodes) {
      for (NodeId other : nodes) {
        if (one.compareTo(other) < 0) {
          all.add(
              new Cut(
                  one + " | " + other,
                  List.of(new Direction(one, other), new Direction(other, one)),
                  third(nodes, one, other)));
        }
        if (!one.equals(other)) {
          all.add(
              new Cut(
                  one + " -/> " + other,
                  List.of(new Direction(one, other)),
                  third(nodes, one, other)));
        }
      }
    }
    nodes.forEach(node -> all.addAll(List.of(deaf(node, nodes), mute(node, nodes))));
    return List.copyOf(all);
  }

  private static Cut deaf(NodeId node, List<NodeId> nodes) {
    List<NodeId> others = others(node, nodes);
    return new Cut(
        node + " deaf",
        others.stream().map(other -> new Direction(other, node)).toList(),
        others.getFirst());
  }

  private static Cut mute(NodeId node, List<NodeId> nodes) {
    List<NodeId> others = others(node, nodes);
    return new Cut(
        node + " mute",
        others.stream().map(other -> new Direction(node, other)).toList(),
        others.getFirst());
  }

  private static List<NodeId> others(NodeId node, List<NodeId> nodes) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }

  private static NodeId third(List<NodeId> nodes, NodeId one, NodeId other) {
    return others(other, others(one, nodes)).getFirst();
  }

  void make(Cluster cluster) {
    directions.forEach(direction -> cluster.cut(direction.from(), direction.to()));
  }
}
