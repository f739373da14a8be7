package dev.regent.simulation.harness.os;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

/** Runs a task periodically on its own thread. Missed runs are not made up. */
public final class PeriodicTask implements AutoCloseable {
  private final Duration pace;
  private final Runnable work;
  private final Thread thread;
  private volatile boolean ended;

  private PeriodicTask(Duration pace, Runnable work, ThreadFactory threads) {
    this.pace = pace;
    this.work = work;
    this.thread = threads.newThread(this::beat);
  }

  /** Starts the task on a thread from the given factory. */
  public static PeriodicTask start(
      String name, Duration pace, ThreadFactory threads, Runnable work) {
    PeriodicTask beat = new PeriodicTask(pace, work, threads);
    beat.thread.setName(name);
    beat.thread.setDaemon(true);
    beat.thread.start();
    return beat;
  }

  private void beat() {
    while (!ended) {
      MonotonicTime next = ProbeClock.now().plus(pace);
      work.run();
      while (!ended && ProbeClock.now().isBefore(next)) {
        LockSupport.parkNanos(next.since(ProbeClock.now()).toNanos());
      }
    }
  }

  /** Stops the task, and returns when its last run has finished. */
  @Override
  public void close() {
    ended = true;
    LockSupport.unpark(thread);
    Await.ended(thread);
  }
}
