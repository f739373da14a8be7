package dev.regent.simulation.world.postgres;

import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The extra time that each {@link LongStep}, such as a base backup, takes on one node. By default
 * there is none.
 */
public final class StepDurations {
  /** How often a step that is under way checks whether it is over. */
  static final long TICK = 100 * Nanos.MILLI;

  /**
   * How long a step counts as under way after its last check. This exceeds {@link #TICK} because
   * restores and backups check less often.
   */
  private static final long STILL_UNDER_WAY = 500 * Nanos.MILLI;

  private final Supplier<Sim> sim;
  private final Map<LongStep, Long> nanos = new EnumMap<>(LongStep.class);
  private final Map<LongStep, Long> workedAt = new EnumMap<>(LongStep.class);
  private final Set<LongStep> underWay = EnumSet.noneOf(LongStep.class);

  StepDurations(Supplier<Sim> sim) {
    this.sim = sim;
  }

  /** Sets the duration, also for a step that has already begun. */
  public void set(LongStep step, long duration) {
    nanos.put(step, duration);
  }

  public long of(LongStep step) {
    return nanos.getOrDefault(step, 0L);
  }

  /** Returns the time that all steps together take. */
  public long total() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns whether a step that began at this time is over. If it is not, this records that the
   * step is under way and has just made progress.
   */
  public boolean work(LongStep step, long begunAt) {
    long now = sim.get().now();
    if (now - begunAt >= of(step)) {
      underWay.remove(step);
      return true;
    }
    underWay.add(step);
    workedAt.put(step, now);
    return false;
  }

  public boolean isUnderWay(LongStep step) {
    return underWay.contains(step) && sim.get().now() - workedAt(step) < STILL_UNDER_WAY;
  }

  /** Returns when a step last made progress, or 0 if it never took any time. */
  long workedAt(LongStep step) {
    return workedAt.getOrDefault(step, 0L);
  }

  /** Lets a process go through a step, and then continues. */
  void take(LongStep step, Life process, Runnable then) {
    take(step, sim.get().now(), process, then);
  }

  private void take(LongStep step, long begunAt, Life process, Runnable then) {
    if (work(step, begunAt)) {
      then.run();
    } else {
      sim.get().agenda().after(TICK, process, () -> take(step, begunAt, process, then));
    }
  }
}
