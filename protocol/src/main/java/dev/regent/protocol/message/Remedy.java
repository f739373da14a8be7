package dev.regent.protocol.message;

/**
 * What a node may do to become a standby again if its data directory cannot follow the primary (S2,
 * D1).
 */
public enum Remedy {
  /**
   * The node is in the synchronous set. Its directory may hold acknowledged writes, so it must stay
   * as it is.
   */
  NONE,

  /**
   * The node cannot leave the synchronous set, because {@code protection} mode always needs k
   * members. Only a complete copy of the promoted primary, which has every acknowledged write, may
   * replace its directory. The node is not a candidate for promotion until the copy's recovery has
   * reached consistency, and the old directory is kept (D1).
   */
  COPY,

  /**
   * The node is not in the synchronous set. It is rewound in place, or reinitialized if a rewind is
   * impossible.
   */
  REWIND;

  /** Returns whether the data directory may be changed in place. */
  public boolean allowsRewind() {
    return this == REWIND;
  }

  /** Returns whether a new copy may replace the data directory. */
  public boolean allowsCopy() {
    return this != NONE;
  }
}
