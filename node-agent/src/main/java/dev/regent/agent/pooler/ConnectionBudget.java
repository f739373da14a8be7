package dev.regent.agent.pooler;

import dev.regent.protocol.pooler.PoolerPort;
import java.util.Optional;

/**
 * The pool size that fits into {@code max_connections}. It assumes the worst case for one role and
 * database, in which every port of every pooler has a full pool on the same server.
 *
 * @param warning why the operator should raise {@code max_connections}
 */
record ConnectionBudget(int poolSize, Optional<String> warning) {
  private static final int USUAL_POOL_SIZE = 20;
  private static final int FOR_DIRECT_CLIENTS = 10;
  private static final int NEARLY_FULL_PERCENT = 95;

  /**
   * A server's connections.
   *
   * @param limit {@code max_connections} without those that are reserved for superusers
   */
  record Usage(int limit, int inUse, int pooled) {
    /** PostgreSQL's defaults, for a server that has not answered yet. */
    static final Usage DEFAULT = new Usage(97, 0, 0);
  }

  static ConnectionBudget of(Optional<Integer> wanted, int poolers, Usage usage) {
    int processes = poolers * PoolerPort.values().length;
    // Each process has one more connection, for looking up roles.
    int fitting = Math.max(1, (usage.limit() - FOR_DIRECT_CLIENTS) / processes - 1);
    int size = Math.min(wanted.orElse(USUAL_POOL_SIZE), fitting);
    if (wanted.isPresent() && wanted.get() > size) {
      int missing = (wanted.get() + 1) * processes + FOR_DIRECT_CLIENTS - usage.limit();
      return new ConnectionBudget(
          size,
          Optional.of(
              ("pools of %d on %d machines would exceed max_connections, so the pool size is %d;"
                      + " raise max_connections by %d, or lower --pool-size")
                  .formatted(wanted.get(), poolers, size, missing)));
    }
    boolean nearlyFull =
        usage.pooled() > 0 && usage.inUse() * 100L >= (long) usage.limit() * NEARLY_FULL_PERCENT;
    return new ConnectionBudget(
        size,
        Optional.of(
                "PostgreSQL has nearly run out of connections, and each role and database has"
                    + " pools of its own; raise max_connections, or lower --pool-size")
            .filter(_ -> nearlyFull));
  }
}
