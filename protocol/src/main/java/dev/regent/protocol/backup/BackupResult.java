package dev.regent.protocol.backup;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.Optional;

/**
 * How a backup ended.
 *
 * @param order the revision of the ledger entry that ordered the backup
 * @param detail pgBackRest's label of the backup, or why the backup failed
 */
public record BackupResult(
    Revision order,
    NodeId node,
    Instant at,
    boolean succeeded,
    @Limit(bytes = Limit.MESSAGE_BYTES) String detail) {
  /**
   * The text that marks the detail of a backup that is complete, but contains damaged pages (Q6).
   */
  public static final String DAMAGED = "it contains damaged pages";

  public boolean foundDamage() {
    return !succeeded && detail.contains(DAMAGED);
  }

  /** Why the backup failed, if it did. */
  public Optional<String> error() {
    return succeeded ? Optional.empty() : Optional.of(detail);
  }
}
