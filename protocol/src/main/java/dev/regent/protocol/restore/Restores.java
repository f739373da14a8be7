package dev.regent.protocol.restore;

import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ledger's record of restores.
 *
 * @param completed the latest restores that became the live database, oldest first
 */
public record Restores(
    Optional<Restore> current, @Limit(items = Restores.MOST_COMPLETED) List<Completed> completed) {
  public static final Restores NONE = new Restores(Optional.empty(), List.of());

  /**
   * The number of completed restores that are kept. It is small, because every ledger entry
   * contains the list.
   */
  static final int MOST_COMPLETED = 8;

  /**
   * A restore that replaced one history with another.
   *
   * @param id the revision of the restore's order
   * @param replaced the last timeline of the replaced history
   * @param until when the replaced history ended
   * @param promoted the timeline on which the restored history began to serve
   */
  public record Completed(Revision id, TimelineId replaced, Instant until, TimelineId promoted) {}

  public Restores with(Optional<Restore> next) {
    return new Restores(next, completed);
  }

  /** Ends the current restore, whose copy has become the primary. */
  public Restores completing(Completed last) {
    long dropped = Math.max(0, completed.size() + 1 - MOST_COMPLETED);
    return new Restores(
        Optional.empty(),
        Stream.concat(completed.stream().skip(dropped), Stream.of(last)).toList());
  }

  /** Returns the ID of the last restore that became the live database. */
  public Optional<Revision> lastCompleted() {
    return completed.reversed().stream().findFirst().map(Completed::id);
  }

  /**
   * If the target is a time, and a restore has since replaced the history that was live at that
   * time, returns the last timeline of that replaced history. Otherwise returns nothing.
   */
  public Optional<TimelineId> replacedAt(RestoreTarget target) {
    return target instanceof RestoreTarget.Time(Instant at)
        ? completed.stream()
            .filter(one -> !at.isAfter(one.until()))
            .map(Completed::replaced)
            .findFirst()
        : Optional.empty();
  }

  /**
   * Returns whether this timeline is older than the one on which the last restore began to serve. A
   * server on it has yet to follow the restored history (B5).
   */
  public boolean isReplaced(TimelineId timeline) {
    return !completed.isEmpty() && timeline.compareTo(completed.getLast().promoted()) < 0;
  }
}
