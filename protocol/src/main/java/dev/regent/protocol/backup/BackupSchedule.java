package dev.regent.protocol.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When backups are taken, and how long they are kept.
 *
 * @param every the time between two backups
 * @param fullEvery the time between two full backups; the others are incremental
 * @param anchor a time at which a backup is due. The other times differ from it by multiples of
 *     {@code every}.
 * @param retention how far back a restore must remain possible, in whole days
 */
public record BackupSchedule(
    Duration every, Duration fullEvery, Instant anchor, Duration retention) {
  /** The maximum of {@code every}, {@code fullEvery} and {@code retention}. */
  public static final Duration LONGEST = Duration.ofDays(3650);

  private static final Duration SHORTEST = Duration.ofMinutes(1);

  /** A backup every day from {@code now} on, a full one every week, and two weeks of retention. */
  public static BackupSchedule standard(Instant now) {
    return new BackupSchedule(Duration.ofDays(1), Duration.ofDays(7), now, Duration.ofDays(14));
  }

  /** Explains why this schedule cannot be used, if it cannot. */
  public Optional<String> problem() {
    if (every.compareTo(SHORTEST) < 0) {
      return Optional.of("the time between backups must be at least 1min");
    }
    if (fullEvery.compareTo(every) < 0) {
      return Optional.of("the time between full backups must be at least that between backups");
    }
    return retention.isPositive() && retention.equals(Duration.ofDays(retention.toDays()))
        ? Optional.empty()
        : Optional.of("the retention must be a whole number of days, such as 14d");
  }

  /** The last time, up to {@code now}, at which a backup became due. */
  public Instant lastDue(Instant now) {
    long periods = Math.floorDiv(Duration.between(anchor, now).toSeconds(), every.toSeconds());
    return anchor.plusSeconds(periods * every.toSeconds());
  }

  /**
   * Returns the type of the backup to take at {@code now}, or nothing if no backup is due. Several
   * missed times lead to only one backup.
   */
  public Optional<BackupType> due(BackupSummary existing, Instant now) {
    Instant due = lastDue(now);
    if (existing.newest().filter(newest -> !newest.isBefore(due)).isPresent()) {
      return Optional.empty();
    }
    Instant oldestFull = due.minus(fullEvery).plus(every);
    boolean hasFull = existing.newestFull().filter(full -> !full.isBefore(oldestFull)).isPresent();
    return Optional.of(hasFull ? BackupType.INCREMENTAL : BackupType.FULL);
  }
}
