package dev.regent.protocol.backup;

import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the primary last found in the backup repository. The lists are limited, because every ledger
 * entry contains this summary.
 *
 * @param count the number of usable backups in the history of the current timeline
 * @param recent the newest of those backups, oldest first
 * @param newestFull when the newest full backup finished
 * @param periods the newest spans of time within which any moment can be restored, oldest first
 */
public record BackupSummary(
    int count,
    @Limit(items = MAX_RECENT) List<Finished> recent,
    Optional<Instant> newestFull,
    @Limit(items = MAX_PERIODS) List<RestorablePeriod> periods) {
  public static final int MAX_RECENT = 21;
  public static final int MAX_PERIODS = 6;

  /** One backup, and when it finished. */
  public record Finished(BackupType type, Instant at) {}

  /** When the newest backup finished. */
  public Optional<Instant> newest() {
    return recent.isEmpty() ? Optional.empty() : Optional.of(recent.getLast().at());
  }

  /** Returns the period that reaches the end of the WAL archive, and so grows with the archive. */
  public Optional<RestorablePeriod> openPeriod() {
    return periods.stream().filter(period -> period.missing().isEmpty()).findFirst();
  }

  /** The first missing WAL segment of each gap in the WAL archive. */
  public List<String> gaps() {
    return periods.stream().flatMap(period -> period.missing().stream()).toList();
  }

  /**
   * Returns whether both summaries list the same backups, gaps and period starts. The ends of the
   * periods are ignored, because they move whenever WAL is archived.
   */
  public boolean saysTheSameAs(BackupSummary other) {
    return count == other.count
        && recent.equals(other.recent)
        && gaps().equals(other.gaps())
        && starts().equals(other.starts());
  }

  private List<Instant> starts() {
    return periods.stream().map(RestorablePeriod::from).toList();
  }
}
