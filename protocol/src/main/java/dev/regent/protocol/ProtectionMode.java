package dev.regent.protocol;

/**
 * How well an acknowledged commit is protected against the loss of a node. The names are those of
 * Oracle Data Guard.
 */
public enum ProtectionMode {
  /**
   * Asynchronous replication. An automatic failover happens only within the permitted lag, and its
   * ledger event records the possible loss.
   */
  PERFORMANCE,
  /**
   * Replication is synchronous while a standby can confirm commits. Otherwise the primary continues
   * without a synchronous standby, once the ledger has recorded that decision.
   */
  AVAILABILITY,
  /** The default. Commits wait while neither a standby nor a witness confirms them. */
  PROTECTION;

  public boolean isSynchronous() {
    return this != PERFORMANCE;
  }
}
