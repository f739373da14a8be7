package dev.regent.controller.task;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * An Akka scheduler that sleeps until its next deadline. Akka's own scheduler wakes up at every
 * tick, whether or not a timer is due.
 *
 * <p>Deadlines are still rounded up to a tick, so that timers which are close share one wake-up.
 */
public final class DeadlineScheduler extends AbstractScheduler implements Closeable {
  private final long tickNanos;
  private final LoggingAdapter log;
  private final ScheduledThreadPoolExecutor thread;
  private final Set<Task> pending = ConcurrentHashMap.newKeySet();
  private long lastTick;

  /** Akka calls this constructor by reflection. */
  public DeadlineScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this.tickNanos = config.getDuration("akka.scheduler.tick-duration").toNanos();
    this.log = log;
    this.thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
  }

  @Override
  @SuppressWarnings("deprecation") // Akka builds scheduleAtFixedRate on this method.
  public Cancellable schedule(
      FiniteDuration delay, FiniteDuration interval, Runnable work, ExecutionContext executor) {
    return start(new Task(work, executor, Math.max(tickNanos, interval.toNanos())), delay);
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable work, ExecutionContext executor) {
    return start(new Task(work, executor, 0), delay);
  }

  private Cancellable start(Task task, FiniteDuration delay) {
    pending.add(task);
    if (!task.arm(System.nanoTime() + delay.toNanos())) {
      // Akka recognizes a stopped scheduler by this cause.
      throw new IllegalStateException(
          "the scheduler has stopped", new akka.actor.SchedulerException("stopped"));
    }
    return task;
  }

  @Override
  public double maxFrequency() {
    return 1e9 / tickNanos;
  }

  /**
   * Stops the scheduler, and runs the pending tasks that are marked {@code TaskRunOnClose}. Akka
   * relies on that, for example to shut its dispatchers down.
   */
  @Override
  public void close() {
    thread.shutdownNow();
    for (Task task : List.copyOf(pending)) {
      if (pending.remove(task) && task.work instanceof Scheduler.TaskRunOnClose) {
        try {
          task.work.run();
        } catch (RuntimeException failed) {
          log.error(failed, "A timer failed while the scheduler was stopping");
        }
      }
    }
  }

  /** A timer. Its interval is 0 if it runs only once. */
  private final class Task implements Cancellable {
    private final Runnable work;
    private final ExecutionContext executor;
    private final long intervalNanos;
    private volatile Optional<Future<?>> next = Optional.empty();
    private volatile boolean isCancelled;

    Task(Runnable work, ExecutionContext executor, long intervalNanos) {
      this.work = work;
      this.executor = executor;
      this.intervalNanos = intervalNanos;
    }

    boolean arm(long deadline) {
      long now = System.nanoTime();
      long delay = deadline - now <= 0 ? 0 : deadline + Math.floorMod(-deadline, tickNanos) - now;
      try {
        next = Optional.of(thread.schedule(() -> fire(deadline), delay, TimeUnit.NANOSECONDS));
        return true;
      } catch (RejectedExecutionException stopped) {
        pending.remove(this);
        return false;
      }
    }

    private void fire(long deadline) {
      long tick = Math.floorDiv(System.nanoTime(), tickNanos);
      if (tick != lastTick) {
        lastTick = tick;
        WorkCounter.TIMER_TICKS.add();
      }
      try {
        if (intervalNanos > 0) {
          executor.execute(() -> repeat(deadline));
        } else if (pending.remove(this)) {
          executor.execute(work);
        }
      } catch (RuntimeException failed) {
        executor.reportFailure(failed);
      }
    }

    /**
     * Runs a repeating timer's work. The next run is scheduled only after this one has ended, so
     * two runs never overlap.
     */
    private void repeat(long deadline) {
      try {
        if (pending.contains(this)) {
          work.run();
          arm(deadline + intervalNanos);
        }
      } catch (Exception failed) {
        pending.remove(this);
        // Akka throws this exception to end the timer of an actor that has stopped.
        if (!(failed instanceof akka.actor.SchedulerException)) {
          executor.reportFailure(failed);
        }
      }
    }

    @Override
    public boolean cancel() {
      boolean wasPending = pending.remove(this);
      if (wasPending) {
        isCancelled = true;
        next.ifPresent(future -> future.cancel(false));
      }
      return wasPending;
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }
  }
}
