package dev.regent.protocol.event;

/** Why the synchronous set changed. */
public enum SyncReason {
  /** A standby caught up past x and joined (S1). */
  JOINED,
  /** Members are lost and a majority agreed to go on with fewer (availability mode). */
  STANDBY_LOST,
  /** A member leaves so that its directory may be rewound or rebuilt (S2). */
  LEAVES_FOR_REBUILD,
  /** A person removes a member from the database (M9). */
  REMOVED,
  /** A person sets a member aside for a while, or for good (S1). */
  SET_ASIDE,
  /** The witness confirms commits in place of a standby (N2). */
  WITNESS
}
