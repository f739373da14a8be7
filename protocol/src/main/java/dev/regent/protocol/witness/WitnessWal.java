package dev.regent.protocol.witness;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import java.util.Optional;

/**
 * What the ledger records about a witness that keeps WAL.
 *
 * @param enabled false if the operator has turned the feature off, but this record must stay
 *     because commits still depend on the witness
 * @param store the identity of the witness's WAL store, and a position that the store is known to
 *     have flushed. While the witness is in the synchronous set, a failover relies on its store
 *     only if the store has this identity and reaches this position, because otherwise it has lost
 *     WAL (N6).
 * @param formerWriter the fencing token of the previous promotion, if the last promoted node is
 *     known to continue that primary's WAL. It may then continue that primary's store too (N11).
 */
public record WitnessWal(
    WitnessPlan plan, boolean enabled, Optional<StoreMark> store, Optional<Token> formerWriter) {

  /** Returns the record of a witness that has just been told to keep WAL. */
  public static WitnessWal of(WitnessPlan plan) {
    return new WitnessWal(plan, true, Optional.empty(), Optional.empty());
  }

  public WitnessWal with(WitnessPlan next, boolean isEnabled) {
    return new WitnessWal(next, isEnabled, store, formerWriter);
  }

  public WitnessWal with(StoreMark next) {
    return new WitnessWal(plan, enabled, Optional.of(next), formerWriter);
  }

  public WitnessWal after(Optional<Token> writer) {
    return new WitnessWal(plan, enabled, store, writer);
  }

  public NodeId node() {
    return plan.node();
  }
}
