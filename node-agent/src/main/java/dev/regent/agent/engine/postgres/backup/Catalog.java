package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.backup.WalArchive.Range;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.backup.RestorablePeriod;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The backups and WAL that a pgBackRest stanza holds for one database cluster between two major
 * upgrades, and the periods that can be restored from them.
 *
 * @param systemId empty if the stanza does not exist
 * @param major PostgreSQL's major version; 0 if the stanza does not exist
 * @param backups oldest first
 */
public record Catalog(
    Optional<SystemId> systemId, int major, List<Backup> backups, WalArchive archive) {

  /** The backups in a timeline's history, oldest first; none is from an abandoned branch. */
  public List<Backup> backupsOn(TimelineId timeline) {
    TimelineHistory history = archive.history(timeline);
    return backups.stream()
        .filter(_ -> hasHistory(timeline))
        .filter(backup -> history.contains(new WalPosition(backup.timeline(), backup.stop())))
        .toList();
  }

  /**
   * Returns whether the archive has the timeline's history file, without which PostgreSQL cannot
   * recover to it. The first timeline needs none.
   */
  public boolean hasHistory(TimelineId timeline) {
    return timeline.number() <= 1 || archive.histories().containsKey(timeline);
  }

  /** The backups in a timeline's history whose own WAL is complete, oldest first. */
  public List<Backup> usableOn(TimelineId timeline) {
    List<Range> runs = archive.runs(timeline);
    return backupsOn(timeline).stream()
        .filter(backup -> runs.stream().anyMatch(run -> covers(run, backup)))
        .toList();
  }

  private boolean covers(Range run, Backup backup) {
    return run.first() <= archive.segmentOf(backup.start())
        && archive.segmentOf(new Lsn(backup.stop().value() - 1)) <= run.last();
  }

  /** The periods of a timeline's history that can be restored, oldest first. */
  public List<RestorablePeriod> periods(TimelineId timeline) {
    return periods(timeline, Range::previousAt, Range::archivedAt);
  }

  /**
   * Returns the restorable periods of an archive that receives no more WAL, as after a major
   * upgrade. Recovery recognizes a target time only when it finds a later commit, so it cannot
   * reach the time at which the last segment was archived. A period to which no WAL will be added,
   * because the archive has ended or has a gap, therefore ends when its next-to-last segment was
   * archived.
   */
  public List<RestorablePeriod> endedPeriods(TimelineId timeline) {
    return periods(timeline, Range::previousAt, Range::previousAt);
  }

  private List<RestorablePeriod> periods(
      TimelineId timeline,
      Function<Range, Instant> endBeforeGap,
      Function<Range, Instant> lastEnd) {
    List<Backup> candidates = backupsOn(timeline);
    List<Range> runs = archive.runs(timeline);
    List<RestorablePeriod> periods = new ArrayList<>();
    for (Range run : runs) {
      List<Backup> covered = candidates.stream().filter(backup -> covers(run, backup)).toList();
      if (!covered.isEmpty()) {
        boolean isLast = run.equals(runs.getLast());
        Instant end = (isLast ? lastEnd : endBeforeGap).apply(run);
        Instant until = Collections.max(List.of(end, covered.getLast().finished()));
        Optional<String> missing =
            isLast ? Optional.empty() : Optional.of(archive.name(timeline, run.last() + 1));
        periods.add(new RestorablePeriod(covered.getFirst().finished(), until, missing));
      }
    }
    return periods;
  }

  /** Chooses the newest backup from which a recovery reaches {@code target}. */
  public Backup backupFor(TimelineId timeline, Instant target) throws BackupFailed {
    // Accept times up to the archiving of the last segment. Such a target is not guaranteed to be
    // reachable, but is worth trying.
    List<RestorablePeriod> periods = periods(timeline, Range::archivedAt, Range::archivedAt);
    if (periods.isEmpty()) {
      throw new BackupFailed("the repository has no usable backup of this cluster's history");
    }
    List<RestorablePeriod> begun =
        periods.stream().filter(period -> !period.from().isAfter(target)).toList();
    if (begun.isEmpty()) {
      throw new BackupFailed(
          "%s is before the end of the first backup; the earliest target is %s"
              .formatted(target, periods.getFirst().from()));
    }
    RestorablePeriod period = begun.getLast();
    if (target.truncatedTo(ChronoUnit.SECONDS).isAfter(period.until())) {
      String where =
          period
              .missing()
              .map("in a gap of the archive, which lacks the WAL segment %s"::formatted)
              .orElse("after the end of the archive");
      throw new BackupFailed(
          "%s is %s; the nearest earlier target is about %s"
              .formatted(target, where, endedPeriods(timeline).get(begun.size() - 1).until()));
    }
    return inOrderOfChoice(timeline).stream()
        .filter(backup -> !backup.finished().isAfter(target))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the usable backups, newest first. Among backups that are not separated by a gap in the
   * archive, those without page errors come before those with page errors (Q6).
   */
  public List<Backup> inOrderOfChoice(TimelineId timeline) {
    List<Backup> candidates = backupsOn(timeline).reversed();
    return archive.runs(timeline).reversed().stream()
        .flatMap(run ->
            candidates.stream()
                .filter(backup -> covers(run, backup))
                .sorted(Comparator.comparing(Backup::damaged)))
        .toList();
  }

  /** The first segment that is missing between the start of a backup and the archive's end. */
  public Optional<String> firstMissing(TimelineId timeline, Backup backup) {
    long start = archive.segmentOf(backup.start());
    List<Range> runs = archive.runs(timeline);
    for (Range run : runs) {
      if (run.first() <= start && start <= run.last()) {
        return run.equals(runs.getLast()) && covers(run, backup)
            ? Optional.empty()
            : Optional.of(archive.name(timeline, run.last() + 1));
      }
    }
    return Optional.of(archive.name(timeline, start));
  }

  /**
   * Returns the position at which the archived WAL of a timeline's history ends. Its timeline is
   * the one that the last segment belongs to, which may be an ancestor.
   */
  public Optional<WalPosition> end(TimelineId timeline) {
    List<WalPosition> limits = new ArrayList<>(archive.history(timeline).lineage());
    limits.add(new WalPosition(timeline, new Lsn(Long.MAX_VALUE)));
    return limits.reversed().stream().flatMap(limit -> endUpTo(limit).stream()).findFirst();
  }

  private Optional<WalPosition> endUpTo(WalPosition limit) {
    long bytes = archive.segmentBytes();
    return archive.ranges().stream()
        .filter(range -> range.timeline().equals(limit.timeline()))
        .filter(range -> range.first() * bytes < limit.lsn().value())
        .map(range -> Math.min((range.last() + 1) * bytes, limit.lsn().value()))
        .max(Comparator.naturalOrder())
        .map(end -> new WalPosition(limit.timeline(), new Lsn(end)));
  }

  /** The name of the segment from which a recovery to {@code timeline} reads a position. */
  public String segmentName(TimelineId timeline, Lsn position) {
    return archive.name(timeline, archive.segmentOf(position));
  }

  /** Returns the backup that was added since an earlier reading, and fails unless it is usable. */
  public Backup addedSince(Catalog earlier, TimelineId timeline) throws BackupFailed {
    if (backups.isEmpty() || earlier.backups().contains(backups.getLast())) {
      throw new BackupFailed(
          "pgBackRest succeeded, but the repository lists no new backup; check what is"
              + " mounted there");
    }
    if (!usableOn(timeline).contains(backups.getLast())) {
      throw new BackupFailed(
          "pgBackRest succeeded, but the archive lacks the backup's WAL or timeline"
              + " history file; see regent backup list");
    }
    if (backups.getLast().damaged()) {
      throw new BackupFailed(
          "%s (backup %s), so no older backup expires; run regent repair"
                  .formatted(BackupResult.DAMAGED, backups.getLast().label())
              + ", and then regent backup now");
    }
    return backups.getLast();
  }

  /**
   * Returns the highest timeline of any segment or history file. That includes the empty history
   * files with which Regent marks the timeline numbers that a promotion skipped.
   */
  public TimelineId highestTimeline() {
    return archive.histories().keySet().stream().reduce(newestTimeline(), TimelineId::max);
  }

  /** The highest timeline that has a WAL segment. */
  public TimelineId newestTimeline() {
    return archive.ranges().stream().map(Range::timeline).reduce(TimelineId.NONE, TimelineId::max);
  }

  /**
   * Returns the summary that the ledger records of the backups and restorable periods in a
   * timeline's history.
   */
  public BackupSummary summary(TimelineId timeline) {
    List<Backup> usable = usableOn(timeline).stream().filter(one -> !one.damaged()).toList();
    return new BackupSummary(
        usable.size(),
        newest(usable, BackupSummary.MAX_RECENT).stream()
            .map(backup -> new BackupSummary.Finished(backup.type(), backup.finished()))
            .toList(),
        usable.stream()
            .filter(backup -> backup.type() == BackupType.FULL)
            .map(Backup::finished)
            .max(Comparator.naturalOrder()),
        newest(periods(timeline), BackupSummary.MAX_PERIODS));
  }

  private static <T> List<T> newest(List<T> all, int count) {
    return List.copyOf(all.subList(Math.max(0, all.size() - count), all.size()));
  }
}
