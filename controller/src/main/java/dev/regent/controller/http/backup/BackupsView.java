package dev.regent.controller.http.backup;

import dev.regent.controller.http.health.AlertView;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.backup.RestorablePeriod;
import dev.regent.protocol.state.Backups;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of the status that describes backups. It comes from the ledger, so every node has it.
 *
 * @param archiving whether a primary is serving and reports no failure to archive WAL. The newest
 *     of the {@code periods} then extends to the present, unless a missing WAL segment ends it.
 * @param count the number of usable backups
 * @param recent the newest usable backups, oldest first
 * @param periods the periods to which a point-in-time restore is possible
 */
public record BackupsView(
    String id,
    String repository,
    String stanza,
    long everyMs,
    long fullEveryMs,
    long retentionMs,
    String startAt,
    Optional<Running> running,
    Optional<Ended> last,
    boolean archiving,
    int count,
    List<Finished> recent,
    List<Period> periods,
    RestoreTestView restoreTest) {

  /** The backup that has been requested and has not ended. */
  public record Running(String operation, String type) {}

  /**
   * The most recent backup that has ended. It has pgBackRest's label if it succeeded, and otherwise
   * an error.
   */
  public record Ended(
      String operation, String node, String at, Optional<String> label, Optional<String> error) {}

  /** A backup in the repository. */
  public record Finished(String type, String at) {}

  /**
   * A period to which a point-in-time restore is possible. {@code missing} is the WAL segment whose
   * absence ends it.
   */
  public record Period(String from, String until, Optional<String> missing) {
    public static Period of(RestorablePeriod period) {
      return new Period(period.from().toString(), period.until().toString(), period.missing());
    }
  }

  public static BackupsView of(Backups backups, boolean archiving) {
    BackupPlan plan = backups.plan();
    Optional<BackupSummary> summary = backups.summary();
    return new BackupsView(
        plan.id(),
        plan.place(),
        plan.stanza(),
        plan.schedule().every().toMillis(),
        plan.schedule().fullEvery().toMillis(),
        plan.schedule().retention().toMillis(),
        plan.schedule().anchor().toString(),
        backups.order().map(order -> new Running(order.id().toString(), word(order.type()))),
        backups.last().map(BackupsView::ended),
        archiving,
        summary.map(BackupSummary::count).orElse(0),
        summary.stream()
            .flatMap(known -> known.recent().stream())
            .map(one -> new Finished(word(one.type()), one.at().toString()))
            .toList(),
        summary.stream().flatMap(known -> known.periods().stream()).map(Period::of).toList(),
        RestoreTestView.of(backups.tests()));
  }

  /** Returns the backup type as the API spells it. */
  public static String word(BackupType type) {
    return type.name().toLowerCase(Locale.ROOT);
  }

  private static Ended ended(BackupResult result) {
    return new Ended(
        result.order().toString(),
        result.node().name(),
        result.at().toString(),
        Optional.of(result.detail()).filter(_ -> result.succeeded()),
        result.error());
  }

  /** Returns the alerts for a failed backup, gaps in the WAL archive, and a failed restore test. */
  public Stream<AlertView> alerts() {
    Stream<String> failure =
        last.stream()
            .flatMap(ended ->
                ended.error().stream()
                    .map(why -> "the backup on %s failed: %s".formatted(ended.node(), why)));
    Stream<String> gaps =
        periods.stream()
            .flatMap(period ->
                period.missing().stream()
                    .map(segment ->
                        ("the archive lacks the WAL segment %s, so the time from %s to the next"
                                + " backup cannot be restored; see regent backup list")
                            .formatted(segment, period.until())));
    return Stream.of(
            failure.map(text -> AlertView.of("backup-failed", text)),
            gaps.map(text -> AlertView.of("archive-gap", text)),
            restoreTest.problem().stream().map(text -> AlertView.of("restore-test-failed", text)))
        .flatMap(some -> some);
  }
}
