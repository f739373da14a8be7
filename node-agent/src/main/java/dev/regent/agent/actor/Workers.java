package dev.regent.agent.actor;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Runs the blocking calls of an {@link AgentActor}. They never run on the actor's thread, and never
 * wait behind unrelated work.
 */
public interface Workers {
  /** Starts this work immediately, in parallel with all other work. */
  Running start(String name, Runnable work);

  /** Returns an executor that runs its tasks one at a time, in order. */
  Executor inOrder(String name);

  /** Work that has been started. */
  @FunctionalInterface
  interface Running {
    /** Asks the work to stop as soon as that is safe. It has no effect on finished work. */
    void interrupt();
  }

  /**
   * Uses a virtual thread for each task, but a platform thread for ordered work. Virtual threads
   * that wait for a stalled disk may block all carrier threads. Ordered work must go on even then,
   * because it includes refreshing the VIP, which the kernel removes when the address's lifetime
   * ends.
   */
  static Workers virtualThreads() {
    return new Workers() {
      @Override
      public Running start(String name, Runnable work) {
        return Thread.ofVirtual().name(name).start(work)::interrupt;
      }

      @Override
      public Executor inOrder(String name) {
        return Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
      }
    };
  }
}
