package dev.regent.protocol.event;

/** The reason why the synchronous set changed. */
public enum SyncReason {
  /**
   * A standby joined the set. This reason is also used when a planned change to a stricter set,
   * such as one with more confirmations, is completed (S1).
   */
  JOINED,
  /** Standbys were lost, and the primary continues with fewer, as availability mode allows. */
  STANDBY_LOST,
  /** A member leaves the set so that its data directory may be rewound or reinitialized (S2). */
  LEAVES_FOR_REBUILD,
  /** An operator is removing a member from the cluster (M9). */
  REMOVED,
  /** An operator has excluded a member from the set, temporarily or permanently (S1). */
  SET_ASIDE,
  /** The witness confirms commits in place of a standby (N2). */
  WITNESS,
  /**
   * Fewer confirmations than before are enough to keep each commit in two zones (Z2). Only a
   * release that reads version 18 of the ledger's format knows this value.
   */
  ZONES
}
