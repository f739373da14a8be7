package dev.regent.simulation.world.base;

import java.util.PriorityQueue;

/**
 * The event queue, which defines virtual time. Simultaneous events run in the order in which they
 * were scheduled.
 */
public final class Agenda {
  private static final Life WORLD = new Life("world");

  private final PriorityQueue<Due> queue = new PriorityQueue<>();
  private long now;
  private long asked;
  private long happened;

  private record Due(long at, long order, Life life, Runnable what) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(at, other.at);
      return byTime == 0 ? Long.compare(order, other.order) : byTime;
    }
  }

  public long now() {
    return now;
  }

  /** Returns the number of events that have run. */
  public long happened() {
    return happened;
  }

  public void at(long time, Life life, Runnable what) {
    queue.add(new Due(Math.max(time, now), asked++, life, what));
  }

  public void after(long nanos, Life life, Runnable what) {
    at(now + nanos, life, what);
  }

  /** Schedules an event that belongs to no process, and so is never frozen or canceled. */
  public void after(long nanos, Runnable what) {
    at(now + nanos, WORLD, what);
  }

  /** Runs the next event if it is due by {@code limit}, or else advances the time to the limit. */
  public boolean step(long limit) {
    Due due = queue.peek();
    if (due == null || due.at > limit) {
      now = Math.max(now, limit);
      return false;
    }
    queue.poll();
    now = due.at;
    happened++;
    due.life.run(due.what);
    return true;
  }
}
