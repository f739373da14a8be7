package dev.regent.agent.service.health.core;

import java.util.Optional;

/**
 * One measurement of a volume.
 *
 * @param reserveBytes the size of the reserve file when it is allocated
 * @param usage empty until it has been measured, which happens only while space is low
 */
public record SpaceReading(
    long total, long free, Reserve reserve, long reserveBytes, Optional<SpaceUsage> usage) {
  /** The state of the reserve file (F3). */
  public enum Reserve {
    /** The volume holds no WAL. */
    NOT_NEEDED,
    /** The volume has never had room for one. */
    MISSING,
    ALLOCATED,
    RELEASED
  }

  /** The room of a released reserve is only borrowed, so it does not count as free. */
  long room() {
    return reserve == Reserve.RELEASED ? free - reserveBytes : free;
  }
}
