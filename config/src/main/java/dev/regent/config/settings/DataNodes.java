package dev.regent.config.settings;

import dev.regent.protocol.Member;
import java.util.List;

/** Finds the data nodes among the members that the ledger records (M8). */
public final class DataNodes {
  private DataNodes() {}

  /** Returns the members that are data nodes, as settings. */
  public static List<DataNodeSettings> of(List<Member> members) {
    return members.stream()
        .flatMap(member ->
            member
                .copy()
                .map(copy -> new DataNodeSettings(member.node(), copy.endpoint(), priority(copy)))
                .stream())
        .toList();
  }

  /**
   * Returns the priority, limited to the valid range. Releases before 0.5.0 could store any number
   * in the ledger.
   */
  private static int priority(Member.Copy copy) {
    return Math.clamp(copy.priority(), 0, DataNodeSettings.HIGHEST_PRIORITY);
  }

  /** Returns how many of a new cluster's data nodes can be synchronous standbys at a time. */
  public static long standbysThatMayConfirm(List<DataNodeSettings> dataNodes) {
    long able = dataNodes.stream().filter(node -> node.firstTags().mayConfirm()).count();
    return Math.max(0, able - 1);
  }
}
