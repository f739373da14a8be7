package dev.regent.controller.voter;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import dev.regent.protocol.permit.Extension;
import java.util.Optional;

/**
 * Tracks the renewals of the current token, so that a voter can report how long the holder has been
 * silent (R1).
 *
 * @param since the time of the last renewal, or from which silence is counted
 * @param opinionFrom the time from which the voter has been running long enough to judge the
 *     holder's silence (V3)
 * @param told whether the leader has been told that the silence has reached the suspect time, after
 *     which the holder is presumed to have failed
 * @param daemonSince like {@code since}, but counting only the renewals by the holder's daemon, and
 *     not those that the holder's guard requested from this voter's keeper (G7)
 */
public record RenewalTracker(
    Optional<Token> token,
    MonotonicTime since,
    MonotonicTime opinionFrom,
    boolean told,
    MonotonicTime daemonSince) {
  /**
   * Creates a tracker in which {@code daemonSince} equals {@code since}, as it does after a renewal
   * by the holder's daemon.
   */
  public RenewalTracker(
      Optional<Token> token, MonotonicTime since, MonotonicTime opinionFrom, boolean told) {
    this(token, since, opinionFrom, told, since);
  }

  /** Watches the given token. If it differs from the current one, silence is counted from now. */
  RenewalTracker on(Optional<Token> next, MonotonicTime now) {
    return token.equals(next) ? this : new RenewalTracker(next, now, opinionFrom, false);
  }

  RenewalTracker renewed(MonotonicTime now) {
    return new RenewalTracker(token, now, opinionFrom, false);
  }

  RenewalTracker extended(Extension extension) {
    boolean isNews =
        token.equals(Optional.of(extension.terms().token())) && since.isBefore(extension.at());
    return isNews
        ? new RenewalTracker(token, extension.at(), opinionFrom, false, daemonSince)
        : this;
  }

  RenewalTracker telling() {
    return new RenewalTracker(token, since, opinionFrom, true, daemonSince);
  }

  Optional<Long> daemonSilentMillis(MonotonicTime now) {
    return daemonSince.equals(since)
        ? Optional.empty()
        : Optional.of(now.since(daemonSince).toMillis());
  }
}
