package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.witness.StoreMark;
import java.time.Duration;
import java.util.Optional;

/**
 * A failure to send pending WAL to the witness's WAL store, although the store is reachable and has
 * free space. The relay, which sends the primary's WAL, normally reconnects and retries. This
 * record decides when the relay starts a new store instead (N10).
 *
 * @param at the store, and the position from which the failed attempts have tried to continue it
 * @param since when the first of those attempts failed
 */
public record Stall(StoreMark at, Cause cause, MonotonicTime since) {
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Why the last attempt failed. */
  public enum Cause {
    /** PostgreSQL has answered that it no longer has the WAL. */
    WAL_REMOVED,
    /** PostgreSQL has answered that it cannot read the WAL. */
    WAL_UNREADABLE,
    /** The WAL did not reach the witness's disk. */
    NOT_STORED
  }

  /**
   * Returns this stall with the start time of an earlier one, unless the store has advanced in
   * between.
   */
  public Stall after(Optional<Stall> earlier) {
    return earlier
        .filter(one -> one.at().equals(at))
        .map(one -> new Stall(at, cause, one.since()))
        .orElse(this);
  }

  /**
   * Returns whether a new store may be the remedy. A store in the synchronous set may have the only
   * second copy of acknowledged commits, so it is given up only if PostgreSQL cannot send the WAL
   * that continues it.
   */
  public boolean allowsNewStore(WitnessOrder order) {
    return cause != Cause.NOT_STORED || order.counted().isEmpty();
  }

  /**
   * Returns where a new store begins, or nothing while the present one is to be kept. If PostgreSQL
   * has failed to send the WAL, the new store begins after the position of that failure, so that
   * the failure is not repeated.
   *
   * @param starts the positions at which a store can begin
   */
  public Optional<Lsn> newStart(WitnessOrder order, Starts starts, MonotonicTime now) {
    boolean isDue = cause == Cause.WAL_REMOVED || now.since(since).compareTo(PATIENCE) >= 0;
    if (!isDue || !allowsNewStore(order)) {
      return Optional.empty();
    }
    Lsn stalled = at.flushed().lsn();
    if (cause == Cause.NOT_STORED || !stalled.isAtLeast(starts.slot())) {
      return Optional.of(starts.slot());
    }
    return Optional.of(starts.current()).filter(start -> !stalled.isAtLeast(start));
  }

  /**
   * The positions at which a store can begin.
   *
   * @param slot the start of the segment of the standbys' oldest replication slot (N9)
   * @param current the start of the segment that PostgreSQL is writing
   */
  public record Starts(Lsn slot, Lsn current) {}
}
