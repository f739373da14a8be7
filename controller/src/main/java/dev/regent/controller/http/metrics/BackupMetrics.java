package dev.regent.controller.http.metrics;

import dev.regent.controller.http.backup.BackupsView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The metrics about backups. A database cluster without backups has no samples. */
final class BackupMetrics {
  private record Gauge(String name, String help, Function<BackupsView, Optional<Long>> value) {}

  private static final List<Gauge> GAUGES =
      List.of(
          new Gauge(
              "regent_backup_last_success_timestamp_seconds",
              "When the newest usable backup finished; 0 if there is none.",
              view ->
                  Optional.of(view.recent().isEmpty() ? 0 : seconds(view.recent().getLast().at()))),
          new Gauge(
              "regent_backup_interval_seconds",
              "Configured time between two backups.",
              view -> Optional.of(view.everyMs() / 1000)),
          new Gauge(
              "regent_backup_failed",
              "1 if the last backup failed.",
              view -> flag(view.last().flatMap(BackupsView.Ended::error).isPresent())),
          new Gauge(
              "regent_backup_running",
              "1 if a backup is ordered and has not ended.",
              view -> flag(view.running().isPresent())),
          new Gauge(
              "regent_backup_archive_gaps",
              "Number of gaps in the WAL archive since the oldest usable backup.",
              view ->
                  Optional.of(
                      view.periods().stream().filter(one -> one.missing().isPresent()).count())),
          new Gauge(
              "regent_backup_restorable_from_timestamp_seconds",
              "Start of the newest unbroken period that can be restored.",
              view -> newest(view).map(period -> seconds(period.from()))),
          new Gauge(
              "regent_backup_restorable_to_present",
              "1 if that period extends to the present, because WAL is being archived.",
              view ->
                  flag(
                      view.archiving()
                          && newest(view).filter(one -> one.missing().isEmpty()).isPresent())),
          new Gauge(
              "regent_restore_test_failed",
              "1 if the last restore test failed.",
              view -> view.restoreTest().last().flatMap(last -> flag(!last.passed()))),
          new Gauge(
              "regent_restore_test_timestamp_seconds",
              "When the last restore test ended.",
              view -> view.restoreTest().last().map(last -> seconds(last.at()))),
          new Gauge(
              "regent_restore_test_restore_seconds",
              "How long the restore took in the last test that passed.",
              view -> view.restoreTest().restoreMs().map(millis -> Math.ceilDiv(millis, 1000))));

  private BackupMetrics() {}

  /**
   * Writes the samples. {@code views} has one entry for each database cluster, whose key is the
   * text of that database cluster's Prometheus labels.
   */
  static void write(Exposition text, Map<String, BackupsView> views) {
    for (Gauge gauge : GAUGES) {
      text.head(gauge.name(), gauge.help());
      views.forEach((labels, view) -> text.sample(gauge.name(), labels, gauge.value().apply(view)));
    }
  }

  private static Optional<BackupsView.Period> newest(BackupsView view) {
    return view.periods().reversed().stream().findFirst();
  }

  private static long seconds(String time) {
    return Instant.parse(time).getEpochSecond();
  }

  private static Optional<Long> flag(boolean value) {
    return Optional.of(value ? 1L : 0L);
  }
}
