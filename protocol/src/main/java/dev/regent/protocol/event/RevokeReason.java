package dev.regent.protocol.event;

/** The reason why a primary's right to write ended. It is stored, logged and counted. */
public enum RevokeReason {
  /**
   * A majority of the voters saw no lease renewal for the suspect time, which is how long they wait
   * before they consider the primary failed (R1). This reason is also used if the primary's daemon
   * has been absent for too long, while only its guard renewed the lease (G6).
   */
  SILENT,
  /** The primary's own agent says that PostgreSQL died or stopped (R1, R5). */
  POSTGRES_DOWN,
  /** The primary's own agent says that PostgreSQL does not answer (R1). */
  POSTGRES_UNRESPONSIVE,
  /**
   * The primary's own agent says that WAL has not reached its disk for the time {@code
   * LeaseTimings.patience()}, which is at least the suspect time (R5).
   */
  POSTGRES_STALLED,
  /**
   * The session that held the token has ended, as a report from a later session of the same node
   * shows (H3).
   */
  SESSION_ENDED,
  /** The holder released the lease or fenced itself, so its token is dead (V7). */
  LEASE_LOST,
  /** The primary has stopped for a switchover, and the target has its last WAL (R3). */
  SWITCHOVER,
  /** A switchover was aborted after it had been authorized (R3). */
  SWITCHOVER_ABORTED,
  /**
   * An operator asked for a failover. This reason is also used during a pause and at its end, if an
   * operator has confirmed that the primary's machine is off (H6).
   */
  OPERATOR,
  /** The chosen node could not be promoted, or another node can be promoted much sooner. */
  PROMOTION_FAILED,
  /** An accepted restore replaces the database (B3). */
  RESTORE,
  /** The primary has stopped for an upgrade of PostgreSQL (U2). */
  UPGRADE
}
