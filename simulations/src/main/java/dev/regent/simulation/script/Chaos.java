package dev.regent.simulation.script;

import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SplitMix;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Injects a random subset of the kinds of faults, at random times and for random durations. It has
 * its own random generator, so that a seed gives the same faults even if Regent's code changes.
 */
public final class Chaos {
  private static final int SEEDS_FOR_ONE_WITH_MODES = 3;
  private static final int SEEDS_FOR_ONE_WITH_PROFILES = 7;

  private final World world;
  private final SplitMix random;
  private final RandomFaults faults;
  private final List<FaultKind> kinds;

  public Chaos(World world, SplitMix random) {
    this.world = world;
    this.random = random;
    this.faults = new RandomFaults(world, random);
    this.kinds = swarm();
  }

  /** Injects only the given kinds of faults. */
  Chaos(World world, SplitMix random, List<FaultKind> kinds) {
    this.world = world;
    this.random = random;
    this.faults = new RandomFaults(world, random);
    this.kinds = List.copyOf(kinds);
  }

  private List<FaultKind> swarm() {
    EnumSet<FaultKind> some = EnumSet.noneOf(FaultKind.class);
    int share = (int) random.between(10, 60);
    for (FaultKind fault : EnumSet.range(FaultKind.ISOLATE, FaultKind.SLOW_REPLAY)) {
      if (random.percent(share)) {
        some.add(fault);
      }
    }
    // These two kinds are chosen from the seed itself. Drawing from the random generator would
    // shift all its later numbers, and so change the faults even in runs that use neither kind.
    if (world.settings().seed() % SEEDS_FOR_ONE_WITH_MODES == 0) {
      some.add(FaultKind.SET_MODE);
    }
    if (world.settings().seed() % SEEDS_FOR_ONE_WITH_PROFILES == 0) {
      some.add(FaultKind.SET_PROFILE);
    }
    return some.isEmpty() ? List.of(FaultKind.POWER) : List.copyOf(some);
  }

  public List<FaultKind> kinds() {
    return kinds;
  }

  /** Returns the faults and repairs so far as steps of a scenario, so that they can be replayed. */
  public List<Step> steps() {
    return faults.steps();
  }

  /** Schedules the first fault within seconds, possibly before the cluster has formed. */
  public void begin() {
    next(random.between(Nanos.MILLI, 12 * Nanos.SECOND));
    if (!world.settings().spares().isEmpty()) {
      keepOrdering(FaultKind.MEMBERS, 9 * Nanos.SECOND);
    }
    Stream.of(
            FaultKind.RESTORE,
            FaultKind.UPGRADE,
            FaultKind.ONLINE_UPGRADE,
            FaultKind.WITNESS_WAL,
            FaultKind.LONG_STEPS,
            FaultKind.ROLLBACK)
        .filter(kinds::contains)
        .forEach(kind -> keepOrdering(kind, 4 * Nanos.SECOND));
  }

  private void keepOrdering(FaultKind kind, long longestPause) {
    world
        .sim()
        .agenda()
        .after(
            random.between(Nanos.SECOND, longestPause),
            () -> {
              if (!faults.isOver()) {
                faults.strike(kind);
                keepOrdering(kind, longestPause);
              }
            });
  }

  /** Injects one more fault now, unless the period of faults has ended. */
  Optional<FaultKind> strike() {
    if (faults.isOver()) {
      return Optional.empty();
    }
    FaultKind fault = random.oneOf(kinds);
    faults.strike(fault);
    return Optional.of(fault);
  }

  private void next(long delay) {
    world
        .sim()
        .agenda()
        .after(
            delay,
            () -> {
              if (!faults.isOver()) {
                faults.strike(random.oneOf(kinds));
                next(random.between(50 * Nanos.MILLI, 9 * Nanos.SECOND));
              }
            });
  }

  /**
   * Ends the faults, so that every node is on, awake and connected. A paused cluster is resumed
   * shortly afterward.
   */
  public void end() {
    stop();
    Repairs.mend(world);
  }

  /** Injects no more faults, and leaves the present ones as they are. */
  void stop() {
    faults.end();
    world.sim().trace().news("chaos", "ends", kinds);
  }
}
