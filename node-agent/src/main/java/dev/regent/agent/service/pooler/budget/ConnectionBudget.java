package dev.regent.agent.service.pooler.budget;

import dev.regent.protocol.pooler.PoolerPort;
import java.util.Optional;

/**
 * Each pooler's share of {@code max_connections}. It assumes the worst case, in which every port of
 * every pooler leads to the same server.
 *
 * @param warning why the operator should raise {@code max_connections}
 */
public record ConnectionBudget(Share share, Optional<String> warning) {
  private static final int USUAL_POOL_SIZE = 20;
  private static final int FOR_DIRECT_CLIENTS = 10;
  private static final int NEARLY_FULL_PERCENT = 95;

  /**
   * A server's connections.
   *
   * @param limit {@code max_connections} without those that are reserved
   */
  public record Usage(int limit, int inUse, int pooled) {
    /** PostgreSQL's defaults, for a server that has not answered yet. */
    public static final Usage DEFAULT = new Usage(97, 0, 0);
  }

  /**
   * Divides a server's connections equally among {@code poolers} machines. {@code wanted} is the
   * pool size that the operator has set, if any.
   */
  public static ConnectionBudget of(Optional<Integer> wanted, int poolers, Usage usage) {
    int connections = Math.max(0, usage.limit() - FOR_DIRECT_CLIENTS) / poolers;
    // Besides its pool, each port's PgBouncer process needs one connection for looking up password
    // verifiers.
    int fitting = connections / PoolerPort.values().length - 1;
    int size = Math.max(1, Math.min(wanted.orElse(USUAL_POOL_SIZE), fitting));
    Share share = new Share(size, connections);
    int least = wanted.orElse(1);
    if (least > fitting) {
      int needed = Share.ofOnePool(least).connections() * poolers + FOR_DIRECT_CLIENTS;
      return new ConnectionBudget(
          share,
          Optional.of(
              ("pools of %d on %d machines would exceed max_connections, so the pool size is %d;"
                      + " raise max_connections by %d%s")
                  .formatted(
                      least,
                      poolers,
                      size,
                      needed - usage.limit(),
                      fitting > 0 ? ", or lower --pool-size" : "")));
    }
    boolean nearlyFull =
        usage.pooled() > 0 && usage.inUse() * 100L >= (long) usage.limit() * NEARLY_FULL_PERCENT;
    return new ConnectionBudget(
        share,
        Optional.of(
                "PostgreSQL has nearly run out of connections; raise max_connections, or move"
                    + " direct clients to the pooler")
            .filter(_ -> nearlyFull));
  }
}
