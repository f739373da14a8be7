package dev.regent.agent.service.backup;

import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.state.Backups;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides when the primary orders a backup by itself. */
final class BackupScheduler {
  /**
   * The pause before a failed backup is retried, unless the next scheduled one is due sooner. A
   * backup that found damaged pages is not retried before the next scheduled one.
   */
  private static final Duration RETRY = Duration.ofMinutes(10);

  private BackupScheduler() {}

  static Optional<BackupType> due(Backups backups, Instant now) {
    if (backups.order().isPresent()) {
      return Optional.empty();
    }
    BackupSchedule schedule = backups.plan().schedule();
    Optional<BackupResult> recent =
        backups
            .last()
            .filter(last -> last.foundDamage() || last.at().plus(RETRY).isAfter(now))
            .filter(last -> !last.at().isBefore(schedule.lastDue(now)));
    if (recent.isPresent()) {
      return Optional.empty();
    }
    // The present state can be restored only from a backup that is followed by WAL without a gap,
    // up to the end of the archive. If there is no such backup, a full one is due at once.
    Optional<BackupSummary> unbroken =
        backups.summary().filter(summary -> summary.openPeriod().isPresent());
    return unbroken.isPresent() ? schedule.due(unbroken.get(), now) : Optional.of(BackupType.FULL);
  }
}
