package dev.regent.protocol.state;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * The replication mode that an operator has ordered for a running cluster (M12). A safer mode comes
 * into force once a standby confirms writes. A change from protection to availability applies at
 * once. Performance mode comes into force in the ledger only after PostgreSQL has stopped waiting
 * for standbys.
 *
 * @param at the revision of the order
 * @param confirmations the wanted number of synchronous standbys in the synchronous modes
 * @param reached the position at which asynchronous replication began. Writes that were
 *     acknowledged before it must not be lost, so a candidate for promotion must have reached it.
 */
public record ModeOrder(
    Revision at, ProtectionMode mode, int confirmations, Optional<WalPosition> reached) {

  ModeOrder with(Optional<WalPosition> position) {
    return new ModeOrder(at, mode, confirmations, position);
  }
}
