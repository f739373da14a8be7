package dev.regent.simulation.world.base;

/** A timer of a process. Setting it again replaces the earlier setting. */
public final class SimTimer {
  private static final long NONE = Long.MAX_VALUE;

  private final Agenda agenda;
  private final Life life;
  private final Runnable ring;
  private long target = NONE;
  private long pending = NONE;

  public SimTimer(Agenda agenda, Life life, Runnable ring) {
    this.agenda = agenda;
    this.life = life;
    this.ring = ring;
  }

  /** Fires at {@code time}, but no sooner than in a millisecond, as a real timer would. */
  public void set(long time) {
    target = Math.max(time, agenda.now() + Nanos.MILLI);
    if (target < pending) {
      schedule();
    }
  }

  private void schedule() {
    pending = target;
    long mine = target;
    agenda.at(mine, life, () -> due(mine));
  }

  private void due(long mine) {
    if (mine != pending) {
      return;
    }
    pending = NONE;
    if (target > agenda.now()) {
      schedule();
    } else {
      ring.run();
    }
  }
}
