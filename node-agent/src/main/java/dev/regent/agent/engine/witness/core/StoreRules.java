package dev.regent.agent.engine.witness.core;

import dev.regent.agent.engine.core.DiscardRule;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.wal.Lineage;
import dev.regent.protocol.witness.StoreMark;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The rules for the witness's WAL store. They apply to the witness itself, to the relay, which
 * sends it the primary's WAL, and to a standby that fetches WAL from it.
 */
public final class StoreRules {
  private StoreRules() {}

  /**
   * Returns whether the witness's own ledger lets this fencing token write. The store also refuses
   * old tokens by itself, with a lower limit that it keeps on disk ({@link Seal}). That alone would
   * not suffice, because the limit can be lost together with the store's files (N3).
   */
  public static boolean mayWrite(DatabaseState state, Token token) {
    return !(state.phase() instanceof Phase.Revoked)
        && state
            .phase()
            .leasable()
            .or(() -> state.lastPromoted().map(Promotion::token))
            .equals(Optional.of(token));
  }

  /**
   * Returns where the relay continues the store, or nothing if it must begin a new one. A store
   * that was written under an earlier fencing token is continued only if it is in the synchronous
   * set, or if the ledger names that token as this primary's predecessor (N11).
   *
   * @param needed the position before which no standby needs the store
   */
  public static Optional<WalPosition> resumeAt(
      Extent store, WitnessOrder order, Lineage lineage, Lsn needed) {
    boolean isOurs =
        store.writer().equals(order.relay().orElseThrow().token())
            || order.formerWriter().equals(Optional.of(store.writer()))
            || order.counted().filter(mark -> mark.id().equals(store.id())).isPresent();
    return lineage
        .clip(store.end())
        .map(end -> lineage.at(end.lsn()))
        .filter(next -> isOurs && next.lsn().isAtLeast(needed) && store.isContinuedBy(next));
  }

  /**
   * Returns whether {@code store} is the store that {@code counted} identifies, and still has the
   * WAL up to the position that {@code counted} records. It may not, for example after the
   * witness's disk was restored from a snapshot (N6).
   */
  public static boolean isCounted(Extent store, StoreMark counted) {
    return store.id().equals(counted.id()) && store.end().compareTo(counted.flushed()) >= 0;
  }

  /** How a standby's WAL relates to the store's (N5). */
  public enum Fit {
    /** The standby already has all of the store's WAL. */
    COMPLETE,
    /** The standby's WAL is a prefix of the store's history. */
    BEHIND,
    /** The standby has WAL that is not in the store's history. */
    DIVERGED
  }

  /**
   * A standby's own WAL.
   *
   * @param wasGranted whether it held the token that was revoked last
   */
  public record Standby(WalPosition end, Lineage lineage, boolean wasGranted) {}

  /**
   * Returns the fork to which a former primary may cut its WAL back, so that it can take the
   * store's (N12). There is none if it has acknowledged anything after that fork.
   *
   * @param own the WAL of a node that was the primary on its newest timeline
   */
  public static Optional<WalPosition> cutPoint(
      DiscardRule.Own own, SystemId systemId, WalPosition storeEnd, Lineage lineage) {
    var successor =
        new DiscardRule.Primary(
            systemId, lineage, storeEnd.lsn(), new TreeSet<>(), new TreeSet<>());
    return lineage.forks().stream()
        .filter(fork -> fork.timeline().equals(own.lineage().timeline()))
        .filter(_ -> lineage.forks().containsAll(own.lineage().forks()))
        .filter(_ -> DiscardRule.obstacle(own, successor).isEmpty())
        .findFirst();
  }

  /**
   * Compares a standby's WAL with the store's. A standby on a later timeline than the store may
   * have been promoted by hand. It counts as complete only if that timeline forks after the store's
   * end, or if the node was granted the primary role and therefore had every commit (S4).
   */
  public static Fit fit(Standby standby, WalPosition storeEnd, Lineage lineage) {
    WalPosition own = standby.end();
    if (own.timeline().compareTo(storeEnd.timeline()) > 0) {
      return standby.wasGranted() || standby.lineage().contains(storeEnd)
          ? Fit.COMPLETE
          : Fit.DIVERGED;
    }
    if (!lineage.contains(own) || !lineage.forks().containsAll(standby.lineage().forks())) {
      return Fit.DIVERGED;
    }
    return own.compareTo(storeEnd) >= 0 ? Fit.COMPLETE : Fit.BEHIND;
  }
}
