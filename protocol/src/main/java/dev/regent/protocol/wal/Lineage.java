package dev.regent.protocol.wal;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.util.List;
import java.util.Optional;

/**
 * The timelines of a primary's history.
 *
 * @param forks each earlier timeline with the position at which it ended, oldest first
 */
public record Lineage(TimelineId timeline, List<WalPosition> forks) {

  /**
   * Returns {@code end}, or the fork at which this history leaves the timeline of {@code end} if
   * that fork comes earlier. Returns empty if that timeline is not in the history.
   */
  public Optional<WalPosition> clip(WalPosition end) {
    return end.timeline().equals(timeline)
        ? Optional.of(end)
        : forks.stream()
            .filter(fork -> fork.timeline().equals(end.timeline()))
            .map(fork -> fork.lsn().isAtLeast(end.lsn()) ? end : fork)
            .findFirst();
  }

  /** Returns the position together with the timeline of the byte that follows it. */
  public WalPosition at(Lsn lsn) {
    return new WalPosition(
        forks.stream()
            .filter(fork -> !lsn.isAtLeast(fork.lsn()))
            .map(WalPosition::timeline)
            .findFirst()
            .orElse(timeline),
        lsn);
  }

  /**
   * A range of WAL that one replication connection can read. It may contain forks.
   *
   * @param source the timeline whose segment files hold the range
   * @param until the end of the range, or empty if the source is the newest timeline
   */
  public record Stretch(Lsn from, TimelineId source, Optional<Lsn> until) {
    public boolean continuesAt(Lsn lsn) {
      return until.filter(lsn::isAtLeast).isEmpty();
    }
  }

  /**
   * Returns the stretch that begins at {@code from}. A segment with a fork is read from the newest
   * timeline in it, as in recovery, because a promotion may rename the older file to .partial.
   */
  public Stretch stretchFrom(Lsn from, long segmentBytes) {
    Lsn lastOfSegment = new Lsn(from.value() | (segmentBytes - 1));
    return new Stretch(
        from,
        at(lastOfSegment).timeline(),
        forkAfter(lastOfSegment).map(fork -> fork.roundDown(segmentBytes)));
  }

  public Optional<Lsn> forkAfter(Lsn lsn) {
    return forks.stream().map(WalPosition::lsn).filter(fork -> !lsn.isAtLeast(fork)).findFirst();
  }

  public boolean contains(WalPosition end) {
    return clip(end).equals(Optional.of(end));
  }
}
