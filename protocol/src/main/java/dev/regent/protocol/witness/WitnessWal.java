package dev.regent.protocol.witness;

import dev.regent.protocol.NodeId;
import java.util.Optional;

/**
 * What the ledger records about a witness that keeps WAL.
 *
 * @param enabled false after the operator has disabled the witness's WAL, while commits still
 *     depend on it
 * @param store the WAL store that counts while the witness is in the synchronous set, with the
 *     position that it must have reached (N6)
 */
public record WitnessWal(WitnessPlan plan, boolean enabled, Optional<StoreMark> store) {
  public NodeId node() {
    return plan.node();
  }
}
