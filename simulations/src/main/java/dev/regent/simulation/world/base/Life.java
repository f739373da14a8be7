package dev.regent.simulation.world.base;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The lifetime of one process. Its events wait while it is frozen, and are dropped once it has
 * ended.
 */
public final class Life {
  private final String name;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean ended;
  private boolean frozen;
  private long frozenAt;
  private long wokenAt = Long.MIN_VALUE;

  public Life(String name) {
    this.name = name;
  }

  /**
   * Returns a new process that has this one's frozen state, and its times of freezing and waking.
   */
  public Life fork(String other) {
    Life forked = new Life(other);
    forked.frozen = frozen;
    forked.frozenAt = frozenAt;
    forked.wokenAt = wokenAt;
    return forked;
  }

  /** Runs the action now, defers it if the process is frozen, or drops it if it has ended. */
  public void run(Runnable what) {
    if (ended) {
      return;
    }
    if (frozen) {
      waiting.add(what);
    } else {
      what.run();
    }
  }

  public void end() {
    ended = true;
    waiting.clear();
  }

  public void freeze(long now) {
    if (!frozen) {
      frozenAt = now;
    }
    frozen = true;
  }

  /** Wakes the process, and runs its deferred actions at once and in order. */
  public void wake(long now) {
    if (!frozen) {
      return;
    }
    frozen = false;
    wokenAt = now;
    while (!waiting.isEmpty() && !ended && !frozen) {
      waiting.poll().run();
    }
  }

  public boolean isEnded() {
    return ended;
  }

  public boolean isFrozen() {
    return frozen;
  }

  /** Returns whether the process is alive and not frozen. */
  public boolean isRunning() {
    return !ended && !frozen;
  }

  public boolean isFrozenSince(long longAgo) {
    return frozen && frozenAt <= longAgo;
  }

  public boolean isWokenSince(long shortlyBefore) {
    return wokenAt >= shortlyBefore;
  }

  @Override
  public String toString() {
    return name;
  }
}
