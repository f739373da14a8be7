package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;

/**
 * The range of WAL that the witness's WAL store holds without a gap.
 *
 * @param writer the fencing token under which the store was last opened for writing
 * @param end the end of the WAL that the store holds, on the timeline of that WAL (N4)
 */
public record Extent(StoreId id, Token writer, Lsn start, WalPosition end) {

  /**
   * Returns whether WAL that begins at {@code next} continues this WAL without a gap. A later
   * timeline may begin before the end, and then replaces the WAL past the fork (N7).
   */
  public boolean isContinuedBy(WalPosition next) {
    return next.equals(end)
        || (next.timeline().compareTo(end.timeline()) > 0
            && end.lsn().isAtLeast(next.lsn())
            && next.lsn().isAtLeast(start));
  }

  public Extent from(Lsn next) {
    return new Extent(id, writer, next, end);
  }

  public Extent to(WalPosition next) {
    return new Extent(id, writer, start, next);
  }

  public Extent writtenBy(Token next) {
    return new Extent(id, next, start, end);
  }
}
