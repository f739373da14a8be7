package dev.regent.agent.guard.core;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;

/**
 * What a daemon tells its guard about the node's HTTP health checks, so that the guard can answer
 * them on the daemon's port while the daemon is down or frozen (G9). A daemon repeats the notice as
 * long as one of the checks passes.
 *
 * @param endpoint the node's plain HTTP port, with a numeric address
 * @param primary whether the daemon answers {@code /primary} with 200
 * @param pooler whether the daemon answers {@code /pooler} with 200
 * @param validFor how long the guard waits for the next notice before it answers in place of a
 *     daemon that is still connected
 */
public record HealthNotice(
    Endpoint endpoint, DatabaseName database, boolean primary, boolean pooler, Duration validFor) {
  /**
   * How long the pooler's check passes without a daemon, on a node that is not the primary. Without
   * its daemon, the pooler would not learn of a failover, so the check passes only for as long as a
   * restart of the daemon takes.
   */
  private static final Duration RESTART = Duration.ofSeconds(10);

  /** The health checks that the guard answers with success in place of its daemon. */
  public record Passing(boolean primary, boolean pooler) {
    public static final Passing NONE = new Passing(false, false);
  }

  /**
   * Returns the checks that the guard answers with success, which are none while the daemon is
   * connected and its notice is still valid. {@code /primary} passes only while the guard itself
   * keeps the lease of a server that admits clients (G4), so clients are never sent to a former
   * primary. No failover is possible during that time, so the pooler still points to the right
   * server, and {@code /pooler} can pass too.
   *
   * @param age the time since this notice arrived
   */
  public Passing passing(GuardState state, Duration age, MonotonicTime now) {
    if (state.daemon().isPresent() && age.compareTo(validFor) < 0) {
      return Passing.NONE;
    }
    boolean isPrimary =
        primary
            && state
                .renewal()
                .filter(one -> one.open() && state.rights().isLive(one.plan().token(), now))
                .isPresent();
    return new Passing(isPrimary, pooler && (isPrimary || age.compareTo(RESTART) < 0));
  }
}
