package dev.regent.controller.http.patroni;

import dev.regent.controller.http.view.Quorum;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;

/** Decides the results of Patroni's health checks. */
public final class Health {
  private Health() {}

  /** Returns whether the check answers 200. Otherwise it answers 503. */
  public static boolean isPassed(Probe probe, Filter filter, LocalNode node) {
    // A delayed standby passes only if the request says how much lag it accepts.
    boolean current =
        node.isDelayed()
            ? filter.lagBytes().isPresent()
            : filter.acceptsStale() || !node.mayBeStale();
    boolean replica = node.isReplica() && node.takesReaders() && current && filter.admits(node);
    return switch (probe) {
      case PRIMARY -> node.isPrimary();
      case STANDBY_LEADER -> false;
      case REPLICA -> replica;
      case READ_ONLY -> node.isPrimary() || replica;
      case SYNCHRONOUS -> replica && node.isSynchronous();
      case READ_ONLY_SYNC -> node.isPrimary() || (replica && node.isSynchronous());
      case ASYNCHRONOUS -> replica && !node.isSynchronous();
      case HEALTH -> node.isRunning();
      case LIVENESS -> isAlive(node);
      case READINESS -> isReady(filter, node);
      case POOLER -> node.poolerVerdict().filter(PoolerVerdict::takesClients).isPresent();
      case PATRONI -> true;
    };
  }

  /**
   * Returns whether the agent has reported within the lease's TTL, or twice that on a standby. A
   * witness, which has no agent, always passes, and so does every node of a paused cluster.
   */
  private static boolean isAlive(LocalNode node) {
    Duration ttl = node.voter().replica().ttl(node.voter().setup().lease().ttl());
    Duration bound = node.isPrimary() ? ttl : ttl.multipliedBy(2);
    return node.isWitness()
        || node.isPaused()
        || node.age().filter(age -> age.compareTo(bound) <= 0).isPresent();
  }

  /**
   * A witness is ready when it is in contact with a majority, and a primary when it accepts writes.
   * A standby is ready when it streams, matches the request's filter, and lags by no more than the
   * request's limit or, if the request has none, the setting {@code max-lag}.
   */
  private static boolean isReady(Filter filter, LocalNode node) {
    if (node.isWitness()) {
      return Quorum.of(node.voter(), node.now()).held();
    }
    Filter bounded = filter.withinAtMost(node.voter().setup().database().maxLagBytes());
    return node.isPrimary() || (node.isReplica() && node.isStreaming() && bounded.admits(node));
  }
}
