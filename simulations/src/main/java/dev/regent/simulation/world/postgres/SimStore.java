package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.agent.engine.witness.core.Seal;
import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.wal.Lineage;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.protocol.witness.WitnessWal;
import dev.regent.simulation.world.base.Life;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Models the witness's WAL store. A real store has only the WAL from some start position onward.
 * The model also holds the earlier records, but gives them to no standby.
 */
public final class SimStore {
  private final Supplier<Optional<DatabaseState>> ledger;
  private Life daemon = new Life("no daemon");
  private Seal seal = Seal.NONE;
  private Optional<Held> held = Optional.empty();
  private long writer;
  private boolean wasHarmed;
  private long fullAtBytes;

  record Held(Extent extent, Lineage lineage, Wal wal) {}

  public SimStore(Supplier<Optional<DatabaseState>> ledger) {
    this.ledger = ledger;
  }

  public void runIn(Life next) {
    daemon = next;
    writer++;
  }

  /** Deletes the store's files, including the seal with which it refuses old tokens. */
  public void lose() {
    held = Optional.empty();
    seal = Seal.NONE;
    wasHarmed = true;
  }

  /** Returns an action that rolls the store back to its present state. */
  public Runnable snapshot() {
    Optional<Held> then = held.map(now -> new Held(now.extent(), now.lineage(), now.wal().copy()));
    return () -> {
      held = then.map(old -> new Held(old.extent(), old.lineage(), old.wal().copy()));
      wasHarmed = true;
      writer++;
    };
  }

  /**
   * Returns those of the given rows that the store has not flushed. It returns none once a fault
   * has deleted or rolled back the store, because missing rows are then expected.
   */
  public BitSet unflushed(BitSet rows) {
    BitSet missing = wasHarmed ? new BitSet() : (BitSet) rows.clone();
    held.ifPresent(now -> missing.andNot(now.wal().flushedRows()));
    return missing;
  }

  public boolean hasFlushed(Lsn lsn) {
    return wasHarmed || extent().filter(now -> now.end().lsn().isAtLeast(lsn)).isPresent();
  }

  public Optional<Extent> extent() {
    return held.map(Held::extent);
  }

  public boolean isSealedAgainst(Token token) {
    return !seal.admits(token);
  }

  Life daemon() {
    return daemon;
  }

  /**
   * Admits a primary's relay with this fencing token as the only writer, or returns empty if the
   * token is refused. The returned number must accompany each {@link #append}, so that an earlier
   * writer is rejected.
   */
  public OptionalLong open(Token token) {
    if (!seal.admits(token)
        || ledger.get().filter(state -> StoreRules.mayWrite(state, token)).isEmpty()) {
      return OptionalLong.empty();
    }
    seal = seal.raisedTo(token.revision());
    return OptionalLong.of(++writer);
  }

  void resume(Token token, Lineage lineage, Lsn from) {
    held = held.map(now -> new Held(now.extent().writtenBy(token), lineage, now.wal().upTo(from)));
  }

  void begin(Held empty) {
    held = Optional.of(empty);
    fullAtBytes = 0;
  }

  /**
   * Returns false if the store has refused a chunk for lack of room, and its size limit has not
   * been raised since.
   */
  boolean hasRoom() {
    return ledger
        .get()
        .flatMap(DatabaseState::witnessWal)
        .filter(witness -> witness.plan().maxBytes() > fullAtBytes)
        .isPresent();
  }

  /** Appends and flushes the chunk, and returns whether the store took it. */
  boolean append(long number, WalPosition from, Wal.Chunk chunk, Lsn needed) {
    Optional<WitnessPlan> plan =
        ledger.get().flatMap(DatabaseState::witnessWal).map(WitnessWal::plan);
    if (number != writer || held.isEmpty() || plan.isEmpty()) {
      return false;
    }
    Extent extent = held.get().extent();
    if (extent.end().lsn().isAtLeast(needed)) {
      extent = extent.from(Lsn.max(extent.start(), needed));
    }
    boolean fits = chunk.end().lsn().bytesSince(extent.start()) <= plan.get().maxBytes();
    fullAtBytes = fits ? 0 : plan.get().maxBytes();
    if (!seal.admits(extent.writer()) || !extent.isContinuedBy(from) || !fits) {
      return false;
    }
    held.get().wal().receive(chunk);
    held = Optional.of(new Held(extent.to(chunk.end()), held.get().lineage(), held.get().wal()));
    return true;
  }

  Optional<Held> seal(Revision revision) {
    seal = seal.raisedTo(revision);
    return held.map(now -> new Held(now.extent(), now.lineage(), now.wal().copy()));
  }
}
