package dev.regent.protocol.witness;

import dev.regent.protocol.NodeId;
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
 */
public record WitnessWal(WitnessPlan plan, boolean enabled, Optional<StoreMark> store) {
  public NodeId node() {
    return plan.node();
  }
}
