package dev.regent.controller.lease;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.Optional;

/**
 * Records the token to which a voter has granted the lease. The slot uses the voter's own clock and
 * is never persisted, so a renewal does not touch the disk.
 *
 * <p>Two tokens never overlap in one slot (V1), so two holders never have a majority at the same
 * time.
 */
public sealed interface LeaseSlot {
  /**
   * The slot has never been granted, its holder has released it, or the voter has cleared it after
   * it expired.
   */
  record Empty() implements LeaseSlot {}

  /** The voter has restarted, and may have granted the slot to a token before that (V3). */
  record Unknown(MonotonicTime until) implements LeaseSlot {}

  /**
   * The slot is granted to a token until the given time. The slot may still have this value after
   * that time, until the voter clears it.
   */
  record Held(Token token, Session session, MonotonicTime until) implements LeaseSlot {}

  /** Returns the slot of a voter that has just restarted or just become a voter (V3). */
  static LeaseSlot afterRestart(MonotonicTime now, Duration maximumTtl) {
    return new Unknown(now.plus(maximumTtl));
  }

  /** Returns whether any token may take the slot (V1). */
  default boolean isFree(MonotonicTime now) {
    return switch (this) {
      case Empty() -> true;
      case Unknown(var until) -> now.isAtLeast(until);
      case Held held -> now.isAtLeast(held.until());
    };
  }

  /** Returns whether this token may take or renew the slot (V1). */
  default boolean admits(Token token, MonotonicTime now) {
    boolean holdsIt = this instanceof Held held && held.token().equals(token);
    return holdsIt || isFree(now);
  }

  /** Returns the slot after a grant. A renewal for a shorter TTL never shortens the slot (V8). */
  default Held granted(Token token, Session session, MonotonicTime until) {
    boolean lastsLonger =
        this instanceof Held held && held.token().equals(token) && until.isBefore(held.until());
    return new Held(token, session, lastsLonger ? end().orElseThrow() : until);
  }

  /** Returns when the slot expires, or nothing if it is empty. */
  default Optional<MonotonicTime> end() {
    return switch (this) {
      case Empty() -> Optional.empty();
      case Unknown(var until) -> Optional.of(until);
      case Held held -> Optional.of(held.until());
    };
  }

  /** Returns the token that holds the slot, even if the slot has expired. */
  default Optional<Token> occupant() {
    return this instanceof Held held ? Optional.of(held.token()) : Optional.empty();
  }

  /** Returns the time until the slot expires, or zero if it is free. */
  default Duration remaining(MonotonicTime now) {
    return end()
        .filter(until -> !now.isAtLeast(until))
        .map(until -> until.since(now))
        .orElse(Duration.ZERO);
  }
}
