package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/**
 * The WAL in the repository.
 *
 * @param ranges the segments that exist
 * @param histories the history of each timeline that has a history file. A history lists no
 *     ancestors if its file is empty, or if the file was not read because no archived segment
 *     depends on it.
 */
public record WalArchive(
    long segmentBytes, List<Range> ranges, SortedMap<TimelineId, TimelineHistory> histories) {

  /**
   * Consecutive segments, numbered by their LSN divided by the segment size.
   *
   * <p>A range that {@link WalArchive#runs} has cut off at a timeline switch keeps the times of the
   * whole archived range. They can then refer to segments after {@code last}.
   *
   * @param previousAt when the segment before the last was archived, or {@link Instant#EPOCH} if
   *     there is only one
   * @param archivedAt when the last segment was archived
   */
  public record Range(
      TimelineId timeline, long first, long last, Instant previousAt, Instant archivedAt) {
    /** Returns this range extended by the one that directly follows it. */
    Range followedBy(Range next) {
      if (next.last == last) {
        // A segment can be stored twice, with different compression.
        return this;
      }
      Instant previous = next.first == next.last ? archivedAt : next.previousAt;
      return new Range(next.timeline, first, next.last, previous, next.archivedAt);
    }
  }

  /** Returns a timeline's history. If its history file is missing, the result has no ancestors. */
  public TimelineHistory history(TimelineId timeline) {
    return histories.getOrDefault(timeline, new TimelineHistory(timeline, List.of()));
  }

  /**
   * Returns, in order, the ranges of consecutive segments that a recovery to {@code timeline}
   * reads. Each range has the timeline of its last segment.
   */
  List<Range> runs(TimelineId timeline) {
    List<Range> runs = new ArrayList<>();
    for (Range part : parts(timeline)) {
      boolean continues = !runs.isEmpty() && runs.getLast().last() + 1 == part.first();
      runs.add(continues ? runs.removeLast().followedBy(part) : part);
    }
    return runs;
  }

  /**
   * Returns the archived ranges along a timeline's history. A segment that contains a timeline
   * switch is taken from the newer timeline, as recovery does.
   */
  private List<Range> parts(TimelineId timeline) {
    List<Range> parts = new ArrayList<>();
    long first = 0;
    for (WalPosition fork : history(timeline).lineage()) {
      long next = segmentOf(fork.lsn());
      parts.addAll(within(fork.timeline(), first, next - 1));
      first = next;
    }
    parts.addAll(within(timeline, first, Long.MAX_VALUE));
    return parts;
  }

  private List<Range> within(TimelineId timeline, long first, long last) {
    return ranges.stream()
        .filter(range -> range.timeline().equals(timeline))
        .map(range ->
            new Range(
                timeline,
                Math.max(first, range.first()),
                Math.min(last, range.last()),
                range.previousAt(),
                range.archivedAt()))
        .filter(range -> range.first() <= range.last())
        .sorted(Comparator.comparingLong(Range::first))
        .toList();
  }

  long segmentOf(Lsn lsn) {
    return Long.divideUnsigned(lsn.value(), segmentBytes);
  }

  /** The name of the file from which a recovery to {@code timeline} reads a segment. */
  String name(TimelineId timeline, long segment) {
    TimelineId owner = history(timeline).ownerOf(new Lsn((segment + 1) * segmentBytes));
    long perLog = (1L << Integer.SIZE) / segmentBytes;
    return "%08X%08X%08X".formatted(owner.number(), segment / perLog, segment % perLog);
  }
}
