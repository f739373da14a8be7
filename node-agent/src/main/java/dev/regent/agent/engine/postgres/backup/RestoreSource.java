package dev.regent.agent.engine.postgres.backup;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestoreTarget;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of a pgBackRest stanza from which a target is restored. Each major upgrade, and each
 * return to the old version with {@code regent upgrade-postgres --switch-back}, begins a new part
 * with its own backups and WAL.
 *
 * @param timeline the history to follow in that part
 * @param current the part that currently receives the WAL
 */
public record RestoreSource(Catalog catalog, TimelineId timeline, Catalog current) {
  /**
   * Finds the part of the stanza that contains the target. Only a time target can select an earlier
   * part, because other targets do not reveal which part they belong to.
   */
  public static RestoreSource find(
      PgBackRest tool, RestoreTarget target, Optional<TimelineId> history) throws BackupFailed {
    Catalog current = tool.catalog();
    RestoreSource source =
        new RestoreSource(current, history.orElse(current.newestTimeline()), current);
    if (target instanceof RestoreTarget.Time(Instant at) && source.beginsAfter(at)) {
      for (Catalog earlier : tool.earlierCatalogs().reversed()) {
        if (source.beginsAfter(at)) {
          source =
              new RestoreSource(
                  earlier,
                  history
                      .filter(wanted -> wanted.compareTo(earlier.newestTimeline()) < 0)
                      .orElse(earlier.newestTimeline()),
                  current);
        }
      }
    }
    return source;
  }

  private boolean beginsAfter(Instant time) {
    return catalog.backups().stream().allMatch(backup -> backup.finished().isAfter(time));
  }

  /**
   * Returns the highest timeline in this part or in the current part. A restored copy must be
   * promoted onto a higher timeline.
   */
  public TimelineId highestTimeline() {
    return TimelineId.max(catalog.highestTimeline(), current.highestTimeline());
  }
}
