package dev.regent.protocol.pooler;

import java.util.Locale;

/** A data node's own judgment of whether clients should use its pooler (E4). */
public enum PoolerVerdict {
  SERVING,

  /**
   * The pooler keeps its clients' statements waiting until a switchover, a restart or a failover
   * has finished.
   */
  WAITING,

  /** The daemon has just started, and has not yet checked PgBouncer, which may be serving. */
  STARTING,

  /**
   * The node is drained or shutting down, so clients should use another pooler. During a shutdown,
   * this pooler still serves until it is stopped itself.
   */
  STOPPING,

  /**
   * The node can reach neither a majority of the voters nor a primary, so the pooler refuses
   * connections.
   */
  CUT_OFF,

  /**
   * This node cannot reach the primary, and the voters do not replace that primary, so the pooler
   * refuses connections.
   */
  PRIMARY_UNREACHABLE,

  /** There is no primary, and clients get errors instead of being kept waiting. */
  NO_PRIMARY,

  /** PgBouncer does not answer, or cannot log in to PostgreSQL. */
  DOWN;

  /**
   * Returns whether clients should use the pooler, in which case the HTTP health check {@code
   * /pooler} passes.
   */
  public boolean takesClients() {
    return this == SERVING || this == WAITING;
  }

  /** Returns the verdict as the status shows it, such as "cut-off". */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
