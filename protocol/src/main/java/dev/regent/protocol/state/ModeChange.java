package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.event.LedgerEvent;
import java.util.Optional;

/**
 * Applies the events by which an ordered replication mode comes into force (M12).
 *
 * <p>The old mode's rules choose a new primary until PostgreSQL follows the new mode. A failover in
 * between therefore neither loses a write that the old mode protected, nor relies on a guarantee
 * that is not in force yet.
 */
final class ModeChange {
  private ModeChange() {}

  /**
   * Records the ordered mode and number of synchronous standbys, and cancels any planned change to
   * a stricter synchronous set. A change between the two synchronous modes comes into force at
   * once, except that protection mode has to wait until a standby confirms writes.
   */
  static DatabaseState ordered(
      DatabaseState state, Revision revision, LedgerEvent.ModeOrdered ordered) {
    requirePrimary(state);
    Invariants.require(ordered.confirmations() > 0, "at least one confirmation is ordered");
    Invariants.require(
        !state.isRelaxing(),
        "the change to performance mode must be committed before another one (M12)");
    SyncSet sync = ordered.mode().isSynchronous() ? atMost(state, ordered) : state.sync();
    var order =
        new ModeOrder(
            revision,
            ordered.mode(),
            ordered.confirmations(),
            state.order().flatMap(ModeOrder::reached));
    DatabaseState next = state.with(sync, Optional.empty()).with(state.mode(), Optional.of(order));
    boolean atOnce = state.mode().isSynchronous() && ordered.mode() == ProtectionMode.AVAILABILITY;
    return atOnce ? next.with(ordered.mode(), Optional.of(order)) : confirmed(next);
  }

  /**
   * Lowers the number of confirmations, k, to the ordered number. This is safe at once, because
   * every write that met the old promise also meets the weaker one. k stays high enough to put each
   * commit into two zones (Z2).
   */
  private static SyncSet atMost(DatabaseState state, LedgerEvent.ModeOrdered ordered) {
    SyncSet sync = state.sync();
    var spread = new ZoneSpread(state, state.phase().lastHolder().orElseThrow().node());
    int wanted = Math.max(ordered.confirmations(), spread.confirmations(sync.members()).orElse(0));
    return new SyncSet(sync.members(), Math.min(sync.confirmations(), wanted));
  }

  /** Puts an ordered synchronous mode into force as soon as standbys confirm each write. */
  static DatabaseState confirmed(DatabaseState state) {
    return state.sync().isAlone() || !state.wantedMode().isSynchronous()
        ? state
        : state.with(state.wantedMode(), state.order().map(order -> order.with(Optional.empty())));
  }

  /**
   * Enters performance mode after PostgreSQL has stopped waiting for standbys. The ledger promises
   * nothing about later writes.
   */
  static DatabaseState relaxed(DatabaseState state, LedgerEvent.ModeRelaxed relaxed) {
    requirePrimary(state);
    Invariants.require(state.isRelaxing(), "no change to performance mode is in progress (M12)");
    return state
        .with(SyncSet.ALONE, Optional.empty())
        .with(
            ProtectionMode.PERFORMANCE,
            state.order().map(order -> order.with(Optional.of(relaxed.reached()))));
  }

  private static void requirePrimary(DatabaseState state) {
    Invariants.require(
        state.phase() instanceof Phase.Primary, "the mode changes under a serving primary only");
  }
}
