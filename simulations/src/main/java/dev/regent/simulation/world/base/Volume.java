package dev.regent.simulation.world.base;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A machine's storage volume. A stalled volume blocks every write, and the blocked process cannot
 * be killed. A full volume rejects every write. Data in memory can still be read in both cases.
 */
public final class Volume {
  private final Agenda agenda;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private boolean stalled;
  private boolean full;

  private record Waiting(Life life, Runnable what) {}

  public Volume(Agenda agenda) {
    this.agenda = agenda;
  }

  /** Blocks all writes from now on. */
  public void stall() {
    stalled = true;
  }

  /** Rejects all writes from now on. */
  public void fill() {
    full = true;
  }

  /** Repairs the volume, and completes the blocked writes in order. */
  public void mend() {
    stalled = false;
    full = false;
    while (!waiting.isEmpty()) {
      Waiting next = waiting.poll();
      agenda.after(0, next.life(), next.what());
    }
  }

  public boolean isStalled() {
    return stalled;
  }

  public boolean isFull() {
    return full;
  }

  /** Returns whether the volume is neither stalled nor full. */
  public boolean takesWrites() {
    return !stalled && !full;
  }

  /** Runs the write now, or when the stall ends. The caller must check for a full volume. */
  public void whenItAnswers(Life life, Runnable what) {
    if (stalled) {
      waiting.add(new Waiting(life, what));
    } else {
      what.run();
    }
  }
}
