package dev.regent.protocol.message;

import dev.regent.protocol.Token;
import dev.regent.protocol.wal.AcknowledgedPosition;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of a voter's lease slot, measured on that voter's clock.
 *
 * @param token the token that holds the slot, if one does and is known
 * @param free whether the slot is empty, has expired or was released, so that the voter would grant
 *     the lease to a new token (V1)
 * @param remainingMillis the time until the slot expires; 0 if it is free
 * @param watched the token that the voter's newest ledger entry names, and whose renewals the voter
 *     therefore watches
 * @param silentMillis the time since the last renewal of {@code watched}
 * @param opinion whether the voter can judge the holder's silence. After a restart, it cannot do so
 *     for the longest TTL that it may have granted, plus the time of silence after which a holder
 *     is suspected (V3).
 * @param daemonSilentMillis the time since the last renewal by the holder's daemon, as opposed to
 *     its guard. It is empty if the latest renewal came from the daemon, or if the voter's release
 *     has no keepers (G7).
 * @param acknowledged how far the voter knows the acknowledged WAL to reach. It travels with the
 *     slot, because a leader hears of the slots of a majority before it chooses a primary (A1).
 */
public record SlotReport(
    Optional<Token> token,
    boolean free,
    long remainingMillis,
    Optional<Token> watched,
    long silentMillis,
    boolean opinion,
    Optional<Long> daemonSilentMillis,
    Optional<AcknowledgedPosition> acknowledged) {

  /** Returns how long the holder's daemon has not renewed at this voter. */
  public Duration daemonSilence() {
    return Duration.ofMillis(daemonSilentMillis.orElse(silentMillis));
  }
}
