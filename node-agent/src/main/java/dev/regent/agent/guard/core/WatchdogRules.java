package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides after each of the guard's inputs whether to feed or stop the kernel watchdog (H4).
 *
 * <p><b>Guarantees.</b> (1) The watchdog is fed only while a token is armed, and never so late that
 * a frozen machine would be reset after the lease has ended. (2) A working guard causes no reset.
 * It stops the watchdog once it has proven that nothing is writable, or when the watchdog would
 * expire before the guard has had time to kill the server at its deadline. The machine is therefore
 * reset only if the guard or the machine has frozen, or if a killed process survives until the end
 * of the lease.
 *
 * <p>See Documentation/watchdog/watchdog-api.rst in the Linux sources.
 */
final class WatchdogRules {
  /** The normal interval between feeds. */
  static final Duration FEED_INTERVAL = Duration.ofMillis(200);

  /**
   * The shortest interval between feeds. Feeds get more frequent toward the last moment at which
   * one is allowed, so that the final feed is close to that moment.
   */
  static final Duration SHORTEST_INTERVAL = Duration.ofMillis(20);

  /**
   * If the watchdog would reset the machine before the guard can kill the server, it is stopped
   * this long before the reset.
   */
  static final Duration REST_AHEAD = Duration.ofMillis(300);

  /** The interval between attempts to open a watchdog that could not be opened. */
  static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private WatchdogRules() {}

  static boolean mayFeed(GuardState state, MonotonicTime now) {
    return state
        .rights()
        .armed()
        .flatMap(state.watchdog()::lastFeed)
        .filter(last -> last.isAtLeast(now))
        .isPresent();
  }

  /**
   * Returns why a promotion is not allowed, or nothing if the watchdog is optional or being fed.
   */
  static Optional<String> objection(GuardState state, MonotonicTime now) {
    Watchdog watchdog = state.watchdog();
    if (watchdog.terms().filter(WatchdogPolicy::required).isEmpty()) {
      return Optional.empty();
    }
    Optional<String> gap =
        switch (watchdog.stand()) {
          case WatchdogState.Resting() -> Optional.of("it is not fed yet");
          case WatchdogState.Unavailable(String reason, Optional<MonotonicTime> expiry) ->
              Optional.of(reason);
          case WatchdogState.Fed(Token token, MonotonicTime expiry) ->
              isArmed(state, token) && now.isBefore(expiry)
                  ? Optional.empty()
                  : Optional.of("it is not fed yet under the armed token");
        };
    return gap.map(reason -> "no watchdog: " + reason + " (H4: required)");
  }

  static GuardStep tend(GuardStep step, MonotonicTime now) {
    GuardState state = step.next();
    Watchdog watchdog = state.watchdog();
    Optional<Armed> armed = state.rights().armed();
    if (watchdog.terms().isEmpty() || watchdog.busy()) {
      return step;
    }
    if (mustRest(state, now)) {
      return isFed(watchdog) || watchdog.isDue(now) ? step.then(rest(state)) : step;
    }
    if (armed.isEmpty()) {
      return step;
    }
    if (mayFeed(state, now)) {
      return isFeedDue(state, now) ? step.then(feed(state, armed.get(), now)) : step;
    }
    return watchdog.stand().equals(new WatchdogState.Resting())
        ? step.then(tooShort(state, armed.get(), now))
        : step;
  }

  static GuardStep ended(GuardState state, GuardInput.WatchdogEnd end, MonotonicTime now) {
    Watchdog watchdog = state.watchdog();
    return GuardStep.to(
        watchdog
            .terms()
            .map(terms -> state.withWatchdog(after(watchdog, terms, end, now)))
            .orElse(state));
  }

  private static Watchdog after(
      Watchdog watchdog, WatchdogPolicy terms, GuardInput.WatchdogEnd end, MonotonicTime now) {
    return switch (end) {
      case GuardInput.WatchdogFed(Token token, MonotonicTime at) ->
          watchdog.end(new WatchdogState.Fed(token, at.plus(terms.timeout())), watchdog.nextTry());
      case GuardInput.WatchdogRested() ->
          watchdog.end(new WatchdogState.Resting(), MonotonicTime.ZERO);
      case GuardInput.WatchdogSkipped() -> watchdog.end(watchdog.stand(), watchdog.nextTry());
      case GuardInput.WatchdogFailed(String reason) -> {
        Optional<MonotonicTime> expiry = watchdog.stand().resetsAt();
        yield watchdog.end(
            new WatchdogState.Unavailable(reason, expiry),
            now.plus(expiry.isPresent() ? FEED_INTERVAL : RETRY_INTERVAL));
      }
    };
  }

  private static boolean mustRest(GuardState state, MonotonicTime now) {
    Optional<Armed> armed = state.rights().armed();
    boolean harmless = state.watchdog().harmless() && armed.isEmpty();
    return state
        .watchdog()
        .stand()
        .resetsAt()
        .filter(reset -> harmless || isTooEarly(state, reset, now))
        .isPresent();
  }

  // Returns whether the watchdog would reset the machine before the guard can kill the server.
  // Suppose that the watchdog was fed under a lease that ends at 10.0 s, and that a renewal until
  // 10.5 s arrives too late for another feed. The guard would wait until its new deadline at 10.2 s
  // to kill, but the machine would be reset at 10.0 s. The kill is assumed to take half of the time
  // between the deadline and the end of the lease.
  private static boolean isTooEarly(GuardState state, MonotonicTime reset, MonotonicTime now) {
    boolean notFed = !mayFeed(state, now) || !isFed(state.watchdog());
    return notFed
        && now.isAtLeast(reset.minus(REST_AHEAD))
        && state.watchdog().killedBy(state.rights().armed()).filter(reset::isBefore).isPresent();
  }

  private static GuardStep rest(GuardState state) {
    Watchdog watchdog = state.watchdog();
    return GuardStep.to(
        state.withWatchdog(watchdog.begin(watchdog.nextTry())), new GuardEffect.RestWatchdog());
  }

  private static boolean isFeedDue(GuardState state, MonotonicTime now) {
    Watchdog watchdog = state.watchdog();
    boolean another =
        watchdog.stand() instanceof WatchdogState.Fed fed && !isArmed(state, fed.token());
    return another || watchdog.isDue(now);
  }

  private static GuardStep feed(GuardState state, Armed armed, MonotonicTime now) {
    Watchdog watchdog = state.watchdog();
    return GuardStep.to(
        state.withWatchdog(watchdog.begin(now.plus(interval(watchdog, armed, now)))),
        new GuardEffect.FeedWatchdog(armed.token()));
  }

  // Returns the time until the next feed: half of the time left until the last allowed feed, within
  // limits. Even if the guard is late once, its final feed is then close to the last allowed
  // moment.
  private static Duration interval(Watchdog watchdog, Armed armed, MonotonicTime now) {
    return watchdog
        .lastFeed(armed)
        .map(last -> last.since(now).dividedBy(2))
        .filter(half -> half.compareTo(FEED_INTERVAL) < 0)
        .map(half -> half.compareTo(SHORTEST_INTERVAL) > 0 ? half : SHORTEST_INTERVAL)
        .orElse(FEED_INTERVAL);
  }

  private static GuardStep tooShort(GuardState state, Armed armed, MonotonicTime now) {
    Watchdog watchdog = state.watchdog();
    WatchdogPolicy terms = watchdog.terms().orElseThrow();
    String reason =
        "a timeout of %d ms does not fit into the %d ms that are left of the lease"
            .formatted(
                terms.timeout().toMillis(),
                armed.deadline().plus(terms.guardBudget()).since(now).toMillis());
    return GuardStep.to(
        state.withWatchdog(
            watchdog.end(
                new WatchdogState.Unavailable(reason, Optional.empty()), watchdog.nextTry())));
  }

  private static boolean isFed(Watchdog watchdog) {
    return watchdog.stand() instanceof WatchdogState.Fed;
  }

  private static boolean isArmed(GuardState state, Token token) {
    return state.rights().armed().filter(it -> it.token().equals(token)).isPresent();
  }
}
