package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.JobResult;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.base.Volume;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A running job: a chain of steps in the daemon's process. It ends once, and can be canceled
 * between steps.
 */
public final class JobRun {
  private static final long STEP = 5 * Nanos.MILLI;

  private final Sim sim;
  private final Life daemon;
  private final Consumer<JobResult> ended;
  private Optional<Volume> volume = Optional.empty();
  private boolean cancelled;
  private boolean over;

  JobRun(Sim sim, Life daemon, Consumer<JobResult> ended) {
    this.sim = sim;
    this.daemon = daemon;
    this.ended = ended;
  }

  public void cancel() {
    cancelled = true;
  }

  /** Sets the job's volume. The job waits while that volume stalls, and fails once it is full. */
  void writeTo(Volume where) {
    volume = Optional.of(where);
  }

  void after(long nanos, Runnable step) {
    sim.agenda().after(nanos, daemon, () -> write(step));
  }

  private void write(Runnable step) {
    volume.ifPresentOrElse(where -> where.whenItAnswers(daemon, () -> go(step)), () -> go(step));
  }

  private void go(Runnable step) {
    if (over) {
      return;
    }
    if (cancelled) {
      fail(ProblemCode.CANCELLED, "cancelled", true);
    } else if (volume.filter(Volume::isFull).isPresent()) {
      fail(ProblemCode.NO_SPACE, "no space is left on the volume", true);
    } else {
      step.run();
    }
  }

  /** Waits for as long as this {@link LongStep} takes on the node, and then runs {@code then}. */
  void through(LongStep step, StepDurations steps, Runnable then) {
    through(step, steps, () -> {}, then);
  }

  /**
   * Waits for as long as this {@link LongStep} takes on the node, and then runs {@code then}.
   * During the wait, it periodically runs {@code meanwhile}, which may fail the job.
   */
  void through(LongStep step, StepDurations steps, Runnable meanwhile, Runnable then) {
    long begunAt = sim.now();
    repeatUntil(() -> steps.work(step, begunAt), meanwhile, then);
  }

  private void repeatUntil(BooleanSupplier isOver, Runnable meanwhile, Runnable then) {
    if (isOver.getAsBoolean()) {
      then.run();
    } else {
      meanwhile.run();
      after(StepDurations.TICK, () -> repeatUntil(isOver, meanwhile, then));
    }
  }

  /** Waits for a condition, and fails with this code when the limit has passed. */
  void until(BooleanSupplier ready, long limit, ProblemCode code, Runnable then) {
    poll(ready, sim.now() + limit, () -> fail(code, code + " within its limit", true), then);
  }

  /**
   * Waits for a condition. The job fails if the progress counter {@code done} does not change
   * within the time that {@code patience} allows.
   */
  void whileAdvancing(BooleanSupplier ready, LongSupplier done, Patience patience, Runnable then) {
    long before = done.getAsLong();
    poll(
        ready,
        sim.now() + patience.nanos(),
        () -> {
          if (done.getAsLong() == before) {
            fail(patience.code(), "nothing was done for " + patience.nanos() + " ns", true);
          } else {
            whileAdvancing(ready, done, patience, then);
          }
        },
        then);
  }

  /** How long a job may make no progress, and the code with which it then fails. */
  record Patience(long nanos, ProblemCode code) {}

  /** Runs {@code then} once the condition holds, or {@code otherwise} at the deadline. */
  void poll(BooleanSupplier ready, long end, Runnable otherwise, Runnable then) {
    if (ready.getAsBoolean()) {
      then.run();
    } else if (sim.now() >= end) {
      otherwise.run();
    } else {
      after(STEP, () -> poll(ready, end, otherwise, then));
    }
  }

  void done() {
    end(new JobResult.Done());
  }

  void fail(ProblemCode code, String message, boolean retry) {
    end(new JobResult.Failed(code, message, retry));
  }

  void end(JobResult result) {
    if (!over) {
      over = true;
      ended.accept(result);
    }
  }
}
