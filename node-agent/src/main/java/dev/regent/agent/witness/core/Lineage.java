package dev.regent.agent.witness.core;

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

  /** Returns the part of this WAL that belongs to the history, unless its timeline is foreign. */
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

  public boolean contains(WalPosition end) {
    return clip(end).equals(Optional.of(end));
  }
}
