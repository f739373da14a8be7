package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** When the leader last sent large settings to each voter and to each agent (M18). */
public record SettingsTransfers(
    SortedMap<NodeId, MonotonicTime> voters, SortedMap<NodeId, MonotonicTime> agents) {
  /** Nothing was sent yet. */
  public static final SettingsTransfers NONE =
      new SettingsTransfers(Collections.emptySortedMap(), Collections.emptySortedMap());

  /** After they were sent to the voter of that node. */
  public SettingsTransfers toVoter(NodeId node, MonotonicTime now) {
    return new SettingsTransfers(with(voters, node, now), agents);
  }

  /** After they were sent to the agent of that node. */
  public SettingsTransfers toAgent(NodeId node, MonotonicTime now) {
    return new SettingsTransfers(voters, with(agents, node, now));
  }

  /** After a change was committed, which every agent needs at once. */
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
