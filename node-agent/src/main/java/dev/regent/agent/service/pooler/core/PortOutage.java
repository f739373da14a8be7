package dev.regent.agent.service.pooler.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a port of the pooler serves, holds its clients (keeps them waiting) or closes
 * (E4). It has no side effects.
 *
 * <p>A port closes only if it has no server and cannot expect to learn of one. Each duration counts
 * from the moment at which the condition was first observed, so a daemon that wakes up from a
 * freeze does not close a port at once.
 *
 * @param unreachableSince since when the port has had no server, while the ledger has a primary
 *     whose daemon this node does not hear
 * @param hadMajority whether this daemon has ever been part of a majority
 * @param isClosed whether the port is closed. It stays closed until it has a server, because
 *     PgBouncer cannot be started in the paused state.
 */
public record PortOutage(
    Optional<MonotonicTime> noServerSince,
    Optional<MonotonicTime> noMajoritySince,
    Optional<MonotonicTime> unreachableSince,
    boolean hadMajority,
    boolean isClosed) {
  public static final PortOutage NONE =
      new PortOutage(Optional.empty(), Optional.empty(), Optional.empty(), false, false);

  /** After this time without a server, clients get errors instead of waiting. */
  public static final Duration HOLD_LIMIT = Duration.ofSeconds(60);

  /**
   * How long a port must be without a server before it can count as cut off. This is longer than
   * the gap that a single failed probe of the server causes, so one such probe closes no port.
   */
  private static final Duration LOST_PROBE = Duration.ofMillis(500);

  /** The extra time that a daemon which has just started gets to connect to the others. */
  private static final Duration FIRST_CONTACT = Duration.ofSeconds(10);

  /** Returns the state after one observation. */
  public PortOutage next(boolean hasServer, Contact contact, MonotonicTime now) {
    Optional<MonotonicTime> noServer = since(noServerSince, !hasServer, now);
    Optional<MonotonicTime> noMajority = since(noMajoritySince, !contact.hasMajority(), now);
    Optional<MonotonicTime> unreachable =
        since(unreachableSince, !hasServer && contact.missesPrimary(), now);
    Duration limit =
        hadMajority ? contact.electionLimit() : contact.electionLimit().plus(FIRST_CONTACT);
    boolean isCutOff = lasts(noMajority, limit, now) && lasts(noServer, LOST_PROBE, now);
    boolean isLeftOut = hadMajority && lasts(unreachable, contact.revocationLimit(), now);
    return new PortOutage(
        noServer,
        noMajority,
        unreachable,
        hadMajority || contact.hasMajority(),
        isCutOff || isLeftOut || (isClosed && !hasServer));
  }

  /**
   * Returns whether clients should use the port, and if not, why. The result assumes that the
   * port's PgBouncer either works or was stopped because {@link #isClosed} is true.
   */
  public PoolerVerdict verdict(MonotonicTime now) {
    if (!isClosed && noServerSince.isEmpty()) {
      return PoolerVerdict.SERVING;
    }
    if (!isClosed) {
      return lasts(noServerSince, HOLD_LIMIT, now)
          ? PoolerVerdict.NO_PRIMARY
          : PoolerVerdict.WAITING;
    }
    if (noMajoritySince.isPresent()) {
      return PoolerVerdict.CUT_OFF;
    }
    return unreachableSince.isPresent()
        ? PoolerVerdict.PRIMARY_UNREACHABLE
        : PoolerVerdict.NO_PRIMARY;
  }

  private static Optional<MonotonicTime> since(
      Optional<MonotonicTime> before, boolean holds, MonotonicTime now) {
    return holds ? Optional.of(before.orElse(now)) : Optional.empty();
  }

  private static boolean lasts(Optional<MonotonicTime> since, Duration limit, MonotonicTime now) {
    return since.filter(start -> now.isAtLeast(start.plus(limit))).isPresent();
  }
}
