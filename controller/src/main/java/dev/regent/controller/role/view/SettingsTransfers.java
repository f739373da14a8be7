package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * When the leader last sent large PostgreSQL settings, which most messages omit, to each voter and
 * to each agent (M18).
 */
public record SettingsTransfers(
    SortedMap<NodeId, MonotonicTime> voters, SortedMap<NodeId, MonotonicTime> agents) {
  /** The state before any settings have been sent. */
  public static final SettingsTransfers NONE =
      new SettingsTransfers(Collections.emptySortedMap(), Collections.emptySortedMap());

  /** Records that the settings were sent to this node's voter. */
  public SettingsTransfers toVoter(NodeId node, MonotonicTime now) {
    return new SettingsTransfers(with(voters, node, now), agents);
  }

  /** Records that the settings were sent to this node's agent. */
  public SettingsTransfers toAgent(NodeId node, MonotonicTime now) {
    return new SettingsTransfers(voters, with(agents, node, now));
  }

  /**
   * Forgets the transfers to agents after the settings have changed, so that every agent gets the
   * new settings at once.
   */
  SettingsTransfers changed() {
    return new SettingsTransfers(voters, Collections.emptySortedMap());
  }

  private static SortedMap<NodeId, MonotonicTime> with(
      SortedMap<NodeId, MonotonicTime> times, NodeId node, MonotonicTime now) {
    TreeMap<NodeId, MonotonicTime> next = new TreeMap<>(times);
    next.put(node, now);
    return Collections.unmodifiableSortedMap(next);
  }
}
