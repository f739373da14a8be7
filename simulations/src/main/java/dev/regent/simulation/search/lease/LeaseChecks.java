package dev.regent.simulation.search.lease;

import dev.regent.protocol.MonotonicTime;
import java.util.List;
import java.util.Optional;

/**
 * The invariants of the data nodes in every state.
 *
 * <ol>
 *   <li>At most one node holds a live lease by its own clock (V1, V5).
 *   <li>At most one server is writable (I1).
 *   <li>A writable server has an armed guard that kills it in time, unless the guard is paused
 *       (I11, H3).
 * </ol>
 */
final class LeaseChecks {
  private LeaseChecks() {}

  static Optional<String> violation(List<DataNodeState> nodes, MonotonicTime now) {
    List<DataNodeState> writable = nodes.stream().filter(DataNodeState::isWritable).toList();
    if (writable.size() > 1) {
      return Optional.of("I1: two writable PostgreSQL: " + names(writable));
    }
    List<DataNodeState> holders = nodes.stream().filter(node -> node.holds(now)).toList();
    if (holders.size() > 1) {
      return Optional.of("V1: two hold a live lease: " + names(holders));
    }
    return writable.stream()
        .filter(node -> !isGuarded(node, now))
        .findFirst()
        .map(node -> "I11: writable past its lease: " + names(List.of(node)));
  }

  private static boolean isGuarded(DataNodeState node, MonotonicTime now) {
    return node.guard().paused() || node.killedBy().filter(now::isBefore).isPresent();
  }

  private static List<String> names(List<DataNodeState> nodes) {
    return nodes.stream()
        .map(node -> node.agent().setup().self() + " token=" + node.agent().lease().token())
        .toList();
  }
}
