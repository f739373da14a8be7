package dev.regent.protocol;

import java.util.List;

/**
 * The synchronous set (S, k). It is the ledger's promise that every acknowledged write is flushed
 * on at least k members of S (S1).
 *
 * <p>With k = 0 the primary is "alone". The set then promises nothing, so no standby can be
 * promoted without a risk of data loss.
 */
public record SyncSet(List<NodeId> members, int confirmations) {
  /** The empty set, with k = 0. */
  public static final SyncSet ALONE = new SyncSet(List.of(), 0);

  public SyncSet {
    members = NodeId.sorted(members);
    Invariants.require(
        confirmations >= 0 && confirmations <= members.size(), "0 <= k <= |S| in " + members);
  }

  public boolean isAlone() {
    return confirmations == 0;
  }

  public boolean contains(NodeId node) {
    return members.contains(node);
  }

  /**
   * Returns the rule that PostgreSQL uses for this set, unless a change to a stricter set is under
   * way.
   */
  public SyncRule rule() {
    return new SyncRule(confirmations, confirmations == 0 ? List.of() : members);
  }

  /**
   * Returns the promise that still holds without the given members. All of them may be among the k
   * members that have a write, so k falls by their number. The result {@linkplain #admits admits}
   * every rule that this set admits: the number of the rule's standbys that are outside the set
   * grows by at most as much as k falls.
   */
  public SyncSet without(List<NodeId> leaving) {
    List<NodeId> staying = members.stream().filter(node -> !leaving.contains(node)).toList();
    int confirmed = confirmations - (members.size() - staying.size());
    return confirmed > 0 ? new SyncSet(staying, confirmed) : ALONE;
  }

  /**
   * Returns how many members must answer to be sure that one of them has every acknowledged write.
   */
  public int answersNeeded() {
    return members.size() - confirmations + 1;
  }

  /**
   * Returns whether PostgreSQL keeps this set's promise under the given rule (S1). The condition is
   * {@code k + |P \ S| <= j}, where the rule requires j confirmations from the standbys P.
   */
  public boolean admits(SyncRule rule) {
    long outside = rule.standbys().stream().filter(node -> !members.contains(node)).count();
    return confirmations + outside <= rule.required();
  }
}
