package dev.regent.protocol.pooler;

import java.util.Locale;

/** A data node's own judgment of whether clients should use its pooler (E4). */
public enum PoolerVerdict {
  SERVING,

  /** The pooler holds statements until a switchover, a restart or a failover has finished. */
  WAITING,

  /** The daemon has just started, and has not yet checked PgBouncer, which may be serving. */
  STARTING,

  /** The node is drained or shutting down. Its pooler serves until the end of a shutdown. */
  STOPPING,

  /** The node can reach neither a majority of the voters nor a primary, so the pooler is closed. */
  CUT_OFF,

  /**
   * The majority of the voters keeps a primary that this node cannot reach, so the pooler is
   * closed.
   */
  PRIMARY_UNREACHABLE,

  /** There is no primary, and the pooler no longer holds statements. */
  NO_PRIMARY,

  /** PgBouncer does not answer, or cannot log in to PostgreSQL. */
  DOWN;

  /** Returns whether the check {@code /pooler} passes. */
  public boolean takesClients() {
    return this == SERVING || this == WAITING;
  }

  /** Returns the verdict as the status shows it, such as "cut-off". */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
