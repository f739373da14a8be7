package dev.regent.agent.service.health.core;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * What the disk space rules ({@link SpaceRules}) remember of one volume between measurements.
 *
 * @param low whether the volume has a warning about its free space (F2)
 * @param saving whether Regent frees space by giving up data that can be recreated (F4)
 * @param slotNamedAt since when the warning has named a replication slot that Regent may give up to
 *     free its WAL
 * @param slotLimit the lowered {@code max_slot_wal_keep_size}, in bytes
 * @param stop present while writes are stopped (F6)
 */
public record SpaceState(
    SpaceTrend trend,
    boolean low,
    boolean saving,
    Optional<MonotonicTime> slotNamedAt,
    Optional<Long> slotLimit,
    Optional<Stop> stop) {
  public static final SpaceState NONE =
      new SpaceState(
          SpaceTrend.NONE, false, false, Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * The state while writes are stopped.
   *
   * @param room the free bytes when writes were stopped, or when writing sessions were last ended
   * @param isRoomy whether the free space would be enough if there were no burst of writes
   * @param since when {@code room} or {@code isRoomy} last changed
   */
  public record Stop(long room, boolean isRoomy, MonotonicTime since) {}

  /** Returns the state of a volume whose writes an earlier daemon has stopped. */
  public static SpaceState stopped(SpaceReading reading, MonotonicTime now) {
    Stop stop = new Stop(reading.room(), false, now);
    return new SpaceState(
        SpaceTrend.NONE, false, false, Optional.empty(), Optional.empty(), Optional.of(stop));
  }

  public Optional<Duration> timeLeft(SpaceReading reading) {
    return trend.timeLeft(reading.free(), low);
  }

  /**
   * Returns how many bytes must be freed for writes to resume. The result is empty if writes are
   * not stopped, or will resume anyway (F7).
   */
  public Optional<Long> shortfall(SpaceReading reading) {
    return stop.filter(one -> !one.isRoomy())
        .map(_ -> 2 * SpaceRules.lowestThreshold(reading) - reading.room());
  }
}
