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
   * The default. Replication is synchronous while a standby can confirm commits. Otherwise the
   * primary continues without a synchronous standby, once the ledger has recorded that decision.
   */
  AVAILABILITY,
  /** Always synchronous. Without a standby, writes wait. */
  PROTECTION;

  public boolean isSynchronous() {
    return this != PERFORMANCE;
  }
}
