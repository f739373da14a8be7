package dev.regent.protocol.state;

import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.restore.RestoreTests;
import java.util.Optional;

/**
 * The backups of a database cluster.
 *
 * @param order the backup to be taken. It names no node, so a new primary takes it over.
 * @param last the result of the last ordered backup
 * @param restoreTests if absent, the standard schedule applies
 * @param summary absent until a primary has read the repository
 */
public record Backups(
    BackupPlan plan,
    Optional<Order> order,
    Optional<BackupResult> last,
    Optional<BackupSummary> summary,
    Optional<RestoreTests> restoreTests) {

  /** The backups in a repository about which nothing is known yet. */
  public static Backups of(BackupPlan plan) {
    return new Backups(
        plan, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * An order to take a backup. Its {@code id} is the revision of the ledger entry that ordered it.
   */
  public record Order(Revision id, BackupType type) {}

  public Backups with(BackupPlan next) {
    return new Backups(next, order, last, summary, restoreTests);
  }

  public Backups with(Order next) {
    return new Backups(plan, Optional.of(next), last, summary, restoreTests);
  }

  /** Returns the state after the ordered backup has ended with this result. */
  public Backups with(BackupResult result) {
    return new Backups(plan, Optional.empty(), Optional.of(result), summary, restoreTests);
  }

  public Backups with(BackupSummary next) {
    return new Backups(plan, order, last, Optional.of(next), restoreTests);
  }

  public Backups with(RestoreTests next) {
    return new Backups(plan, order, last, summary, Optional.of(next));
  }

  public RestoreTests tests() {
    return restoreTests.orElse(RestoreTests.STANDARD);
  }

  /** Returns whether the backup that was ordered at the revision {@code id} has yet to end. */
  public boolean isOrdered(Revision id) {
    return order.filter(open -> open.id().equals(id)).isPresent();
  }
}
