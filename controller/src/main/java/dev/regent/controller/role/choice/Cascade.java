package dev.regent.controller.role.choice;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.DatabaseState;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Rules for standbys that stream from another standby. The primary gets no feedback from such a
 * node, so it confirms no writes and is not in the synchronous set (S1). Only the node's own agent
 * can tell whether the upstream standby is usable at the moment. While it is not, the node streams
 * from the primary.
 */
public final class Cascade {
  private Cascade() {}

  /**
   * Returns the standby from which {@code node} should stream instead of the primary. That standby
   * must be a member that is not leaving, drained, in maintenance or the primary. The result is
   * empty if the nodes would form a cycle, which would receive no WAL. It is also empty while the
   * synchronous set still relies on {@code node}, because commits would wait for feedback that the
   * primary cannot receive.
   */
  public static Optional<NodeId> through(DatabaseState state, NodeId primary, NodeId node) {
    return state
        .tags(node)
        .follows()
        .filter(other -> !other.equals(primary) && !state.countsOn(node))
        .filter(other -> isOfUse(state, other) && !leadsTo(state, other, node));
  }

  private static boolean isOfUse(DatabaseState state, NodeId node) {
    return state
        .member(node)
        .filter(member -> member.copy().isPresent() && !member.leaving())
        .filter(_ -> !state.tags(node).maintenance() && !state.isDrained(node))
        .isPresent();
  }

  /** Returns whether the configured chain of upstreams leads from {@code first} to {@code last}. */
  static boolean leadsTo(DatabaseState state, NodeId first, NodeId last) {
    TreeSet<NodeId> seen = new TreeSet<>();
    Optional<NodeId> next = Optional.of(first);
    while (next.isPresent() && seen.add(next.get())) {
      next = state.tags(next.get()).follows();
    }
    return seen.contains(last);
  }

  /** Returns why {@code node} cannot follow {@code other}, or nothing if it can. */
  public static Optional<String> wrong(DatabaseState state, NodeId node, NodeId other) {
    if (node.equals(other)) {
      return Optional.of(node + " cannot follow itself; name another standby, or \"primary\"");
    }
    return leadsTo(state, other, node)
        ? Optional.of(
            "%s already streams from %s, which would make a loop; first run regent set-node --node"
                    .formatted(other, node)
                + " %s --follows primary".formatted(other))
        : Optional.empty();
  }
}
