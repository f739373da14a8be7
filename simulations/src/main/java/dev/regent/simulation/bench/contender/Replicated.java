package dev.regent.simulation.bench.contender;

import java.util.Locale;

/** Whether a commit waits for the standby while there is one. */
public enum Replicated {
  /** Regent's availability mode, Patroni's synchronous_mode, and pg_auto_failover's default. */
  SYNC,
  /**
   * Regent's performance mode, Patroni's default, and pg_auto_failover with {@code
   * --replication-quorum false}.
   */
  ASYNC;

  /** Returns the name on the command line. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
