package dev.regent.protocol.wal;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;

/**
 * The origin of a node's WAL, as the node reports it (A1).
 *
 * @param forks the newest ancestors of the node's timeline, oldest first, each with the position at
 *     which the node's history leaves it
 * @param byHandFrom present if the server has run as a primary without a promotion by Regent. The
 *     numbers of this timeline and of later ones prove nothing, because the ledger may have used
 *     them too.
 */
public record WalHistory(
    @Limit(items = WalHistory.MAX_FORKS) List<WalPosition> forks, Optional<TimelineId> byHandFrom) {

  static final int MAX_FORKS = 8;

  public WalHistory {
    forks = List.copyOf(forks.subList(Math.max(0, forks.size() - MAX_FORKS), forks.size()));
  }

  public boolean promotedByHand() {
    return byHandFrom.isPresent();
  }

  /** Returns whether older ancestors may have been left out, and this timeline is that old. */
  public boolean omits(TimelineId timeline) {
    return forks.size() == MAX_FORKS && timeline.compareTo(forks.getFirst().timeline()) < 0;
  }
}
