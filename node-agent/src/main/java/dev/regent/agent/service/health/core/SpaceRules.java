package dev.regent.agent.service.health.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.health.VolumeSpace;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decides what a node does about one volume that is filling up (F2 to F7). Every data node applies
 * the rules to itself, without the ledger, whose disk may be full too. A standby that is short of
 * space stops writes too, and is therefore read-only from the moment of its promotion.
 *
 * <p>{@code room} is the free space, and {@code threshold} is the free space below which Regent
 * stops writes by making new transactions read-only. The threshold is normally {@link
 * #lowestThreshold}. During a burst of writes, it rises with the rate at which the free space
 * shrinks, up to a tenth of the volume.
 */
public final class SpaceRules {
  private static final long MEGABYTE = 1 << 20;
  private static final long FOUR_SEGMENTS = 64 * MEGABYTE;
  private static final Duration WARNING_TIME = Duration.ofHours(6);

  /** Writes are stopped when the free space would last less than this at the current burst rate. */
  private static final Duration BRAKING_TIME = Duration.ofSeconds(15);

  /**
   * The disk space warning must have named a replication slot as the cause for this long before
   * Regent limits the WAL that slots may retain. The limit can invalidate the slot, so its consumer
   * first gets time to catch up.
   */
  private static final Duration SLOT_NOTICE = Duration.ofSeconds(30);

  /**
   * After writes have been stopped and the free space has been steady for this long, writes resume
   * if there is enough space, and otherwise a switchover is considered.
   */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  private final SpaceState before;
  private final SpaceReading reading;
  private final Autonomy autonomy;
  private final MonotonicTime now;
  private final SpaceTrend trend;
  private final long room;
  private final long threshold;

  /**
   * What the node should do once, now. Measures that stay in effect, such as stopped writes, are in
   * the {@link SpaceState}.
   */
  public enum Action {
    RELEASE_RESERVE,
    ALLOCATE_RESERVE,
    CANCEL_LARGEST_QUERY,
    GIVE_UP_COPIES,
    END_WRITERS,
    CHECKPOINT,
    /** Switch over to a standby with ample free space, before writes have to be stopped. */
    SWITCH_OVER,
    /** Writes have stayed stopped, so switch over to any standby that is not short of space. */
    MOVE_WRITES
  }

  /** The result of one decision. */
  public record Step(SpaceState next, List<Action> actions) {}

  private SpaceRules(
      SpaceState before, SpaceReading reading, Autonomy autonomy, MonotonicTime now) {
    this.before = before;
    this.reading = reading;
    this.autonomy = autonomy;
    this.now = now;
    this.room = reading.room();
    SpaceTrend measured = before.trend().with(now, room);
    this.trend = isSettled(true) ? measured.withoutBurst() : measured;
    this.threshold = Math.clamp(brakingRoom(), lowestThreshold(reading), tenth());
  }

  public static Step decide(
      SpaceState before, SpaceReading reading, Autonomy autonomy, MonotonicTime now) {
    return new SpaceRules(before, reading, autonomy, now).step();
  }

  /** Returns the size of the reserve file for a volume of this size. */
  public static long reserveBytes(long total) {
    return Math.clamp(total / 16, FOUR_SEGMENTS, 1024 * MEGABYTE);
  }

  static long lowestThreshold(SpaceReading reading) {
    return VolumeSpace.threshold(reading.total());
  }

  private long brakingRoom() {
    return trend.burstRate() * BRAKING_TIME.toSeconds();
  }

  private long tenth() {
    return reading.total() / 10;
  }

  private Step step() {
    Optional<MonotonicTime> named =
        isLow() && reading.usage().filter(this::isSlotToBlame).isPresent()
            ? before.slotNamedAt().or(() -> Optional.of(now))
            : Optional.empty();
    SpaceState next = new SpaceState(trend, isLow(), isSaving(), named, slotLimit(named), stop());
    return new Step(next, Arrays.stream(Action.values()).filter(this::isDue).toList());
  }

  /**
   * Returns whether the volume needs a warning. The limit for ending a warning is higher than that
   * for starting one, so that the warning does not flap.
   */
  private boolean isLow() {
    long limit = Math.clamp(4 * brakingRoom(), tenth(), 3 * tenth());
    return room < limit + (before.low() ? tenth() / 10 : 0) || isSaving() || isFullSoon();
  }

  /**
   * Returns whether the trend of the last half hour will soon fill the volume. The trend is ignored
   * on a mostly empty volume, such as a new one, where it is not a reliable forecast.
   */
  private boolean isFullSoon() {
    Duration time = before.low() ? WARNING_TIME.multipliedBy(2) : WARNING_TIME;
    return room < (before.low() ? 5 : 4) * tenth()
        && trend.timeLeft(room, false).filter(left -> left.compareTo(time) < 0).isPresent();
  }

  private boolean isShort() {
    return room < threshold * 3 / 2 || stop().isPresent();
  }

  private boolean isSaving() {
    return isShort() || (before.saving() && room < threshold * 9 / 4);
  }

  private Optional<SpaceState.Stop> stop() {
    if (autonomy == Autonomy.OFF || room >= 2 * threshold || isSettled(true)) {
      return Optional.empty();
    }
    boolean begins = before.stop().isEmpty() && room < threshold && autonomy == Autonomy.ON;
    return begins || shrinksAlthoughStopped()
        ? Optional.of(new SpaceState.Stop(room, isRoomy(), now))
        : before.stop().map(this::continued);
  }

  private SpaceState.Stop continued(SpaceState.Stop stop) {
    return stop.isRoomy() == isRoomy() ? stop : new SpaceState.Stop(stop.room(), isRoomy(), now);
  }

  /**
   * Returns whether the free space exceeds the lowest threshold by a margin. Without the margin, a
   * few freed blocks would allow writes that would be stopped again at once.
   */
  private boolean isRoomy() {
    return room >= lowestThreshold(reading) * 9 / 8;
  }

  private boolean isSettled(boolean withRoom) {
    return isRoomy() == withRoom
        && before
            .stop()
            .filter(stop -> stop.isRoomy() == withRoom)
            .filter(stop -> now.isAtLeast(stop.since().plus(SETTLING)))
            .isPresent();
  }

  private boolean shrinksAlthoughStopped() {
    return before.stop().filter(stop -> room < stop.room() - threshold / 4).isPresent();
  }

  /**
   * Returns whether giving up the slot that retains the most WAL would free enough space.
   * Unarchived WAL does not count as freed, because PostgreSQL would keep it anyway.
   */
  private boolean isSlotToBlame(SpaceUsage usage) {
    return usage.slotBytes() - Math.max(usage.unarchived(), FOUR_SEGMENTS) >= missing();
  }

  private long missing() {
    return Math.max(2 * threshold - room, threshold / 2);
  }

  private Optional<Long> slotLimit(Optional<MonotonicTime> named) {
    if (!isSaving() || autonomy == Autonomy.OFF) {
      return Optional.empty();
    }
    return before
        .slotLimit()
        .or(() ->
            named
                .filter(since -> now.isAtLeast(since.plus(SLOT_NOTICE)))
                .filter(_ -> mayIntervene())
                .flatMap(_ -> reading.usage())
                .map(usage ->
                    Math.max(FOUR_SEGMENTS / 2, usage.slotBytes() - missing() - FOUR_SEGMENTS)));
  }

  private boolean mayIntervene() {
    return autonomy == Autonomy.ON && isShort();
  }

  private boolean isDue(Action action) {
    Optional<SpaceUsage> usage = reading.usage();
    return switch (action) {
      case RELEASE_RESERVE ->
          reading.reserve() == SpaceReading.Reserve.ALLOCATED && room < reserveIsNeededBelow();
      case ALLOCATE_RESERVE -> hasRoomForReserve();
      case CANCEL_LARGEST_QUERY -> mayIntervene() && usage.filter(this::isQueryToBlame).isPresent();
      case GIVE_UP_COPIES ->
          mayIntervene() && usage.filter(one -> !isQueryToBlame(one)).isPresent();
      case END_WRITERS -> autonomy == Autonomy.ON && shrinksAlthoughStopped();
      case CHECKPOINT -> isSaving() && usage.filter(this::hasWalToRemove).isPresent();
      case SWITCH_OVER -> mayIntervene() && usage.filter(this::isLocalCause).isPresent();
      case MOVE_WRITES ->
          mayIntervene() && isSettled(false) && usage.filter(this::staysBehind).isPresent();
    };
  }

  private boolean isQueryToBlame(SpaceUsage usage) {
    return usage.temporary() >= threshold / 2;
  }

  /**
   * Returns whether a checkpoint would free enough WAL to be worthwhile. A checkpoint has a cost,
   * because the full-page writes after it increase the WAL.
   */
  private boolean hasWalToRemove(SpaceUsage usage) {
    return usage.spareWal() > threshold / 4
        || before.slotLimit().filter(limit -> usage.slotBytes() > limit).isPresent();
  }

  /**
   * Returns the free space below which the preallocated reserve file is released (F3). PostgreSQL
   * needs two WAL segments to start, and a burst must not fill the volume before the next
   * measurement.
   */
  private long reserveIsNeededBelow() {
    return Math.max(FOUR_SEGMENTS / 2, Math.min(threshold, 2 * trend.burstRate()));
  }

  private boolean hasRoomForReserve() {
    long left = reading.free() - reading.reserveBytes();
    return switch (reading.reserve()) {
      case NOT_NEEDED, ALLOCATED -> false;
      case MISSING -> left >= Math.max(FOUR_SEGMENTS, tenth() * 3 / 2);
      case RELEASED -> left >= Math.max(FOUR_SEGMENTS, 2 * threshold);
    };
  }

  /**
   * Returns whether files that exist only on this machine are filling the volume (F5). Tables do
   * not count, because they grow on the standby too.
   */
  private boolean isLocalCause(SpaceUsage usage) {
    return usage.other() + usage.kept() >= tenth() && staysBehind(usage);
  }

  /**
   * Returns whether the cause of the lack of space would stay on this machine after a switchover.
   * Temporary files, WAL for slots and unarchived WAL would build up on the new primary too, so
   * there must be little of them.
   */
  private boolean staysBehind(SpaceUsage usage) {
    long following = Math.max(usage.unarchived(), usage.slotBytes()) + usage.temporary();
    return following < Math.max(FOUR_SEGMENTS, threshold);
  }
}
