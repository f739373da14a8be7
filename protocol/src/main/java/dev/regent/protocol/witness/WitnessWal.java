package dev.regent.protocol.witness;

import dev.regent.protocol.NodeId;
import java.util.Optional;

/**
 * What the ledger records about a witness that keeps WAL.
 *
 * @param enabled false after the operator has disabled it, while commits still depend on it
 * @param store the store that the witness's place in the synchronous set stands for (N6)
 */
public record WitnessWal(WitnessPlan plan, boolean enabled, Optional<StoreMark> store) {
  public NodeId node() {
    return plan.node();
  }
}
