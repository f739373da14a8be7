package dev.regent.protocol.event;

/** The reason why the synchronous set changed. */
public enum SyncReason {
  /** A standby caught up with the position x and joined the set (S1). */
  JOINED,
  /** Standbys were lost, and the primary continues with fewer, as availability mode allows. */
  STANDBY_LOST,
  /** A member leaves so that its directory may be rewound or rebuilt (S2). */
  LEAVES_FOR_REBUILD,
  /** An operator is removing a member from the cluster (M9). */
  REMOVED,
  /** An operator has excluded a member from the set, temporarily or permanently (S1). */
  SET_ASIDE,
  /** The witness confirms commits in place of a standby (N2). */
  WITNESS,
  /** Fewer confirmations are enough for the zones of the members (Z2). This needs format 18. */
  ZONES
}
