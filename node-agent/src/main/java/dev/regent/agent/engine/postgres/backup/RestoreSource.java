package dev.regent.agent.engine.postgres.backup;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestoreTarget;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of a stanza from which a target is restored. Each major upgrade, and each {@code
 * --switch-back}, begins a new part.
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

  /** Returns the timeline above which a restored copy must continue. */
  public TimelineId highestTimeline() {
    return TimelineId.max(catalog.highestTimeline(), current.highestTimeline());
  }
}
