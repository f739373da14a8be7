package dev.regent.protocol.event;

/** The reason why the synchronous set changed. */
public enum SyncReason {
  /**
   * A standby joined the set, after it had flushed the WAL that the primary had written when the
   * stricter rule took effect (S1).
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
  /** The members' zones allow fewer confirmations than before (Z2). This value needs format 18. */
  ZONES
}
