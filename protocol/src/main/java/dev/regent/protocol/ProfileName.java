package dev.regent.protocol;

/** A set of timings that were chosen to work together, in order of the length of their lease. */
public enum ProfileName {
  LAN,
  FAST,
  DEFAULT,
  RELAXED;

  /** Returns the format that a reader of this name must know (M17). */
  public int format() {
    return this == LAN ? Format.LAN_PROFILE : Format.PROFILES;
  }
}
