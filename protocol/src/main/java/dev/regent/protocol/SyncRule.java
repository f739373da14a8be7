package dev.regent.protocol;

import java.util.List;

/**
 * The setting in PostgreSQL: {@code synchronous_standby_names = 'ANY j (P)'} (S1).
 *
 * <p>With {@code j = 0}, replication is asynchronous. A rule with {@code j > |P|} cannot be met, so
 * no commit is acknowledged under it (S4).
 *
 * @param required j, the number of standbys that must confirm each commit
 * @param standbys P, sorted by name
 */
public record SyncRule(int required, List<NodeId> standbys) {
  /** Asynchronous replication. */
  public static final SyncRule NONE = new SyncRule(0, List.of());

  /** Requires one confirmation from an empty list, so that no commit is acknowledged (S4). */
  public static final SyncRule BLOCK = new SyncRule(1, List.of());

  public SyncRule {
    Invariants.require(required >= 0, "required >= 0");
    standbys = NodeId.sorted(standbys);
  }

  /** Whether no commit can ever be acknowledged under this rule. */
  public boolean isBlocking() {
    return required > standbys.size();
  }
}
