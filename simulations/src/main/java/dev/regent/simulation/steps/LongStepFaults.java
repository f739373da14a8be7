package dev.regent.simulation.steps;

import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.postgres.LongStep;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Gives random durations to the steps that are slow on a large database, and injects the faults and
 * commands that trigger those steps.
 */
public final class LongStepFaults {
  /** The longest duration of a step. It exceeds every lease, suspect time and retry interval. */
  private static final int LONGEST_SECONDS = 45;

  private LongStepFaults() {}

  /** Lets the step with this name take that long on every data node. */
  public static void set(World world, String step, Duration time) {
    world.servers().forEach(one -> one.strain().steps().set(LongStep.of(step), Nanos.of(time)));
  }

  public static void strike(World world, SplitMix random, BiConsumer<StepVerb, String[]> act) {
    Postgres server = random.oneOf(world.servers());
    if (server.strain().steps().total() == 0) {
      for (LongStep step : LongStep.values()) {
        long seconds = random.percent(40) ? 0 : random.between(1, LONGEST_SECONDS);
        act.accept(StepVerb.LET_STEP_TAKE, new String[] {step.word(), seconds + "s"});
      }
    } else if (random.percent(30)) {
      act.accept(StepVerb.REMOVE_OLD_WAL, new String[] {server.node().name()});
    } else if (random.percent(8)) {
      act.accept(StepVerb.COPY_ANEW, new String[] {server.node().name()});
    } else if (random.percent(5)) {
      act.accept(StepVerb.BACK_UP, new String[0]);
    }
  }
}
