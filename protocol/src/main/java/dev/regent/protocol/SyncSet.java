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
   * Returns the {@code synchronous_standby_names} rule for this set. While a change to a stricter
   * set is under way, PostgreSQL may already use a stricter rule (S1).
   */
  public SyncRule rule() {
    return new SyncRule(confirmations, confirmations == 0 ? List.of() : members);
  }

  /**
   * Returns the promise that still holds without the given members. All of them may be among the k
   * members that have a write, so k falls by their number. If k would not stay above 0, the result
   * is {@link #ALONE}.
   *
   * <p>Any other result {@linkplain #admits admits} every rule that this set admits. Each removed
   * member lowers k by one, and adds at most one to the number of the rule's standbys that are
   * outside the set, so the sum of the two does not grow.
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
   * Returns whether the given {@code synchronous_standby_names} rule enforces this set's promise
   * (S1). The rule requires j confirmations from the standbys P. At worst, all standbys of P that
   * are outside S are among those that confirm, and k of the confirmations must still come from S.
   * The condition is therefore {@code k + |P \ S| <= j}, which is applied even if k is 0.
   */
  public boolean admits(SyncRule rule) {
    long outside = rule.standbys().stream().filter(node -> !members.contains(node)).count();
    return confirmations + outside <= rule.required();
  }
}
