package dev.regent.controller.voter;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import java.util.Optional;

/**
 * Tracks the renewals of the current token, so that a voter can report how long the holder has been
 * silent (R1).
 *
 * @param since the time of the last renewal, or from which silence is counted
 * @param opinionFrom the time before which the voter has no opinion about silence (V3)
 * @param told whether the leader has been told that the silence exceeded the suspect time
 */
public record RenewalTracker(
    Optional<Token> token, MonotonicTime since, MonotonicTime opinionFrom, boolean told) {
  /** Watches the given token. If it differs from the current one, silence is counted from now. */
  RenewalTracker on(Optional<Token> next, MonotonicTime now) {
    return token.equals(next) ? this : new RenewalTracker(next, now, opinionFrom, false);
  }

  RenewalTracker renewed(MonotonicTime now) {
    return new RenewalTracker(token, now, opinionFrom, false);
  }

  RenewalTracker telling() {
    return new RenewalTracker(token, since, opinionFrom, true);
  }
}
