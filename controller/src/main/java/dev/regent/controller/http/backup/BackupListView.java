package dev.regent.controller.http.backup;

import java.util.List;
import java.util.Optional;

/**
 * The body of {@code GET /api/v1/databases/NAME/backups}.
 *
 * @param reading whether the node is reading the repository at the moment, so that a later request
 *     will get a newer list
 * @param error why the repository could not be read the last time
 * @param progress the progress of the backup that is running on this node
 * @param backups the newest thousand backups, oldest first, including those from before a major
 *     upgrade
 */
public record BackupListView(
    String answeredBy,
    boolean reading,
    Optional<String> readAt,
    Optional<String> error,
    Optional<Progress> progress,
    Optional<String> nextAt,
    List<Item> backups,
    List<BackupsView.Period> periods,
    Optional<Second> second) {
  /**
   * The backups of the current PostgreSQL major version in the second repository, which an operator
   * can configure in addition to the first.
   */
  public record Second(
      String repository,
      Optional<String> error,
      List<Item> backups,
      List<BackupsView.Period> periods) {}

  /** How far a backup has come; the time left is an estimate. */
  public record Progress(int percent, Optional<Long> leftMs) {}

  /**
   * One backup.
   *
   * @param usable false if the backup is from an abandoned timeline, or if the archive lacks WAL
   *     that was written while the backup ran
   */
  public record Item(
      String label,
      String type,
      String startedAt,
      String finishedAt,
      int timeline,
      long databaseBytes,
      long repositoryBytes,
      boolean usable,
      int postgresVersion,
      boolean damaged) {}
}
