package dev.regent.protocol.permit;

import dev.regent.protocol.MonotonicTime;
import java.util.Optional;

/**
 * Holds the one {@link Permit} that a voter shares with its keeper. Every operation is atomic and
 * none waits, so a frozen or dead keeper cannot delay its voter (G2). Only the voter opens a
 * permit.
 */
public interface PermitStore {
  /** Returns the latest use of the open permit, or nothing if none is open. */
  Optional<Extension> read();

  /** Withdraws the permit and returns its last use. No extension succeeds afterward. */
  Optional<Extension> close();

  /** Issues a permit. The previous one must have been closed. */
  void open(PermitTerms terms, MonotonicTime now);

  /** Extends the grant if the permit with this key is open, and returns whether it did. */
  boolean extend(PermitKey key, MonotonicTime now);
}
