package dev.regent.protocol;

/** A set of timings that were chosen to work together, in order of the length of their lease. */
public enum ProfileName {
  FAST,
  DEFAULT,
  RELAXED
}
