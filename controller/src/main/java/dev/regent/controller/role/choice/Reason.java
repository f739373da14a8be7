package dev.regent.controller.role.choice;

/**
 * The reason why a leader is taking no action, as shown in the status. Each reason corresponds to
 * one branch of a decision and has its own test.
 */
public enum Reason {
  /** No action is needed. */
  STEADY,
  /** The first grant is waiting for a data node's report (L6). */
  WAITING_FOR_ALL_DATA_NODES,
  /** The first grant is blocked because the data nodes hold different databases (D2). */
  SYSTEM_IDS_DIFFER,
  /** The first grant is waiting for a data directory to reach a consistent state. */
  WAITING_FOR_RECOVERY,
  /**
   * A new cluster is taking over a primary that is already running, but not exactly one server is
   * writable, or that server's node is not paused, or its WAL position is not known yet (H6).
   */
  WAITING_FOR_RUNNING_PRIMARY,
  /** A node is still creating the database. */
  BOOTSTRAPPING,
  /** The granted node has not reported its promotion yet. */
  PROMOTING,
  /** The old holder may still be writable, because its lease slots have not expired (V1). */
  WAITING_FOR_SLOTS,
  /** Too few members of S have answered to account for every acknowledged write (S2). */
  WAITING_FOR_CANDIDATES,
  /** No node that has answered has all of the acknowledged WAL (A1). */
  WAITING_FOR_ACKNOWLEDGED_WAL,
  /** In performance mode, every candidate exceeds the permitted lag. */
  CANDIDATES_LAG,
  /** No standby has replayed the witness's WAL yet (N5). */
  WAITING_FOR_WITNESS_WAL,
  /** The restored copy has not yet started in place of its node's data directory (B3). */
  WAITING_FOR_RESTORED_COPY,
  /** A data node has not done its part of an upgrade of PostgreSQL (U2 to U5). */
  UPGRADING,
  /** The old primary has not stopped yet, or the target lacks its last WAL (R3). */
  SWITCHING_OVER,
  /** This site should take over, but no node has the end of the other site's WAL (X2). */
  WAITING_FOR_LAST_WAL,
  /** The database is paused, so no role changes (H6). */
  PAUSED,
  /**
   * The resuming holder has not yet reported that it has the lease and that its guard enforces it
   * (H6).
   */
  RESUMING
}
