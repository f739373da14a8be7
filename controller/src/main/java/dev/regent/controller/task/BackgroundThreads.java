package dev.regent.controller.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The threads that one owner has started, and waits for when it closes. Thread-safe. */
public final class BackgroundThreads {
  private final List<Thread> threads = new ArrayList<>();
  private boolean closed;

  /** Starts the thread unless {@link #close} has been called, and returns it in either case. */
  public synchronized Thread start(Thread thread) {
    if (!closed) {
      threads.removeIf(earlier -> !earlier.isAlive());
      threads.add(thread);
      thread.start();
    }
    return thread;
  }

  /** Refuses further threads, and returns those that may still be running. */
  public synchronized List<Thread> close() {
    closed = true;
    return List.copyOf(threads);
  }

  /**
   * Waits for the threads to end, within one limit for all, and returns those that are still
   * running. An interrupt ends the wait, and the caller's interrupt status stays set.
   */
  public static List<Thread> await(List<Thread> threads, Duration limit) {
    long start = System.nanoTime();
    try {
      for (Thread thread : threads) {
        thread.join(limit.minusNanos(System.nanoTime() - start));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return threads.stream().filter(Thread::isAlive).toList();
  }
}
