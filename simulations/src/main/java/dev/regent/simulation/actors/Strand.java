package dev.regent.simulation.actors;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process that may block. A strand and the simulator never run at the same
 * time: each waits until the other returns control.
 */
final class Strand {
  private static final ScopedValue<Strand> CURRENT = ScopedValue.newInstance();

  private final Semaphore turn = new Semaphore(0);
  private final Semaphore back = new Semaphore(0);
  private boolean over;
  private boolean killed;
  private Optional<Runnable> onInterrupt = Optional.empty();
  private boolean interrupted;
  private @Nullable RuntimeException failure;

  Strand(Runnable body) {
    Thread.ofVirtual().name("strand").start(() -> live(body));
  }

  /** Returns the strand that is running. */
  static Strand current() {
    return CURRENT.get();
  }

  private void live(Runnable body) {
    turn.acquireUninterruptibly();
    try {
      if (!killed) {
        ScopedValue.where(CURRENT, this).run(body);
      }
    } catch (Killed end) {
      // The process was killed, so this thread ends too.
    } catch (RuntimeException broken) {
      failure = broken;
    } finally {
      over = true;
      back.release();
    }
  }

  /** Runs the strand until it blocks or ends. The simulator calls this. */
  void go() {
    if (over) {
      return;
    }
    turn.release();
    back.acquireUninterruptibly();
    if (failure != null && !killed) {
      throw failure;
    }
  }

  /** Blocks until the simulator resumes the strand. The strand itself calls this. */
  void block() {
    back.release();
    turn.acquireUninterruptibly();
    if (killed) {
      throw new Killed();
    }
  }

  /**
   * Ends the strand, because its process was killed. The call in which the strand is blocked throws
   * {@link Killed}, which unwinds its stack.
   */
  void kill() {
    killed = true;
    go();
  }

  boolean isOver() {
    return over;
  }

  /** Sets the action that an interrupt triggers during the blocking call that begins now. */
  void whenInterrupted(Runnable what) {
    onInterrupt = Optional.of(what);
    if (interrupted) {
      what.run();
    }
  }

  /** Interrupts the strand. The caller is the simulator or the running strand. */
  void interrupt() {
    interrupted = true;
    onInterrupt.ifPresent(Runnable::run);
  }

  /**
   * Unwinds a killed strand. It is an {@code Error}, so that the daemon's exception handlers do not
   * catch it.
   */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    Killed() {
      super("the process was killed", null, false, false);
    }
  }
}
