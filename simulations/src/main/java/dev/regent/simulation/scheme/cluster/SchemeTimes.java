package dev.regent.simulation.scheme.cluster;

import dev.regent.simulation.world.base.Nanos;

/**
 * The durations of operations on a small server, in nanoseconds.
 *
 * @param boot the time from power-on to the start of services
 * @param start the startup time after a clean shutdown
 * @param recovery the startup time after a crash
 * @param promotion the time from a promotion until clients can commit
 * @param rewind the time until an old primary can follow the new one
 * @param backup the time that a base backup takes
 */
public record SchemeTimes(
    long boot, long start, long recovery, long promotion, long rewind, long backup) {

  /** Returns the typical durations for a small server. */
  public static SchemeTimes usual() {
    return new SchemeTimes(
        20 * Nanos.SECOND,
        Nanos.SECOND,
        2 * Nanos.SECOND,
        Nanos.SECOND,
        3 * Nanos.SECOND,
        10 * Nanos.SECOND);
  }
}
