package dev.regent.protocol.permit;

import dev.regent.protocol.MonotonicTime;
import java.util.Optional;

/**
 * Holds the one {@link Permit} that a voter shares with its keeper. A permit is <em>open</em> from
 * the time at which the voter issues it until the voter withdraws it, and the keeper can never open
 * one. Every operation is atomic and none waits, so a frozen or dead keeper cannot delay its voter
 * (G2).
 */
public interface PermitStore {
  /**
   * Returns the latest extension of the lease grant under the open permit, or nothing if no permit
   * is open.
   */
  Optional<Extension> read();

  /**
   * Withdraws the permit, and returns the last extension of the lease grant under it. No extension
   * succeeds afterward.
   */
  Optional<Extension> close();

  /** Issues a permit. The previous one must have been closed. */
  void open(PermitTerms terms, MonotonicTime now);

  /** Extends the grant if the permit with this key is open, and returns whether it did. */
  boolean extend(PermitKey key, MonotonicTime now);
}
