package dev.regent.agent.service.health.core;

import java.util.Optional;

/**
 * One measurement of a volume.
 *
 * @param reserveBytes the allocated size of the reserve file, which holds disk space that is
 *     released for WAL in an emergency (F3)
 * @param usage empty until it has been measured, which happens only while space is low
 */
public record SpaceReading(
    long total, long free, Reserve reserve, long reserveBytes, Optional<SpaceUsage> usage) {
  /** The state of the reserve file (F3). */
  public enum Reserve {
    /** The volume holds no WAL. */
    NOT_NEEDED,
    /** There is no reserve file: it has not been allocated yet, or its allocation failed. */
    MISSING,
    ALLOCATED,
    RELEASED
  }

  /**
   * Returns the free bytes on which decisions, such as stopping writes, are based. The space of a
   * released reserve file is left out, so that ordinary writes do not use it up (F3).
   */
  long room() {
    return reserve == Reserve.RELEASED ? free - reserveBytes : free;
  }
}
