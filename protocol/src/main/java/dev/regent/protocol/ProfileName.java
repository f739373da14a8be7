package dev.regent.protocol;

/**
 * The names of the timing profiles, from the shortest lease to the longest. A profile is a set of
 * timings that were chosen to work together.
 */
public enum ProfileName {
  LAN,
  FAST,
  DEFAULT,
  RELAXED;

  /**
   * Returns the version of the ledger's record {@link Format} that a node must support to read an
   * entry with this profile name (M17).
   */
  public int format() {
    return this == LAN ? Format.LAN_PROFILE : Format.PROFILES;
  }
}
