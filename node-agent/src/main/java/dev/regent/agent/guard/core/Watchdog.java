package dev.regent.agent.guard.core;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import java.util.Optional;

/**
 * The guard's view of the kernel watchdog (H4).
 *
 * @param terms the configuration. If it is empty, the device is never used.
 * @param harmless whether the watchdog should be stopped. That is so in three cases: the guard has
 *     never been armed, a pause is in effect, or it has been proven since the last arming that no
 *     server is writable.
 * @param busy whether the device is being fed or stopped
 * @param nextTry the earliest time for the next feed or retry
 */
public record Watchdog(
    Optional<WatchdogPolicy> terms,
    WatchdogState stand,
    boolean harmless,
    boolean busy,
    MonotonicTime nextTry) {
  /** The state when no watchdog is configured. */
  public static final Watchdog NONE = resting(Optional.empty());

  public Watchdog {
    Invariants.require(
        terms.isPresent() || (stand.equals(new WatchdogState.Resting()) && !busy),
        "a watchdog that is not configured is left alone (H4)");
  }

  /** Returns a configured watchdog. Its device stays closed until a token is armed. */
  public static Watchdog of(WatchdogPolicy terms) {
    return resting(Optional.of(terms));
  }

  private static Watchdog resting(Optional<WatchdogPolicy> terms) {
    return new Watchdog(terms, new WatchdogState.Resting(), true, false, MonotonicTime.ZERO);
  }

  /**
   * Returns the last moment at which the watchdog may be fed. After a later feed, a machine that
   * freezes would be reset only after the lease has ended.
   */
  Optional<MonotonicTime> lastFeed(Armed armed) {
    return terms.map(it -> armed.deadline().plus(it.guardBudget()).minus(it.timeout()));
  }

  /**
   * Returns the time by which the guard is expected to have killed the server if the lease is not
   * renewed. That is halfway between the guard's deadline and the end of the lease.
   */
  Optional<MonotonicTime> killedBy(Optional<Armed> armed) {
    return terms.flatMap(
        it -> armed.map(live -> live.deadline().plus(it.guardBudget().dividedBy(2))));
  }

  /** Returns when the next feed is due, if a feed is still allowed at that time. */
  Optional<MonotonicTime> wakeAt(Armed armed) {
    return lastFeed(armed).filter(last -> !busy && last.isAtLeast(nextTry)).map(last -> nextTry);
  }

  boolean isDue(MonotonicTime now) {
    return now.isAtLeast(nextTry);
  }

  Watchdog withHarmless(boolean is) {
    return new Watchdog(terms, stand, is, busy, nextTry);
  }

  Watchdog begin(MonotonicTime next) {
    return new Watchdog(terms, stand, harmless, true, next);
  }

  Watchdog end(WatchdogState now, MonotonicTime next) {
    return new Watchdog(terms, now, harmless, false, next);
  }
}
