package dev.regent.simulation.actors;

import akka.actor.setup.Setup;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.node.Disk;
import dev.regent.simulation.world.node.Parts;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The simulated process of an actor system. Its tasks and timers run as events on the simulator's
 * agenda, which is its queue of future events.
 *
 * <p>A task never runs at once, but later, in an order that depends on the seed. No task runs while
 * the process is frozen or after it has died.
 */
final class DaemonProcess extends Setup {
  /** The tick of the daemon's real scheduler. A timer is late by up to one tick. */
  private static final long TICK = 20 * Nanos.MILLI;

  private static final long SOON = 2;
  private static final long LATER = 40;

  private final Parts parts;
  private final int failuresPerMille;
  private final Consumer<Runnable> thread;

  private DaemonProcess(Parts parts, int failuresPerMille, Consumer<Runnable> thread) {
    this.parts = parts;
    this.failuresPerMille = failuresPerMille;
    this.thread = thread;
  }

  /**
   * Returns a process whose actors never block.
   *
   * @param failuresPerMille how many of a thousand journal writes fail
   */
  static DaemonProcess writing(Parts parts, int failuresPerMille) {
    return new DaemonProcess(parts, failuresPerMille, Runnable::run);
  }

  /**
   * Returns a process whose actors may block, because each task runs on a simulated thread ({@link
   * Strand}).
   */
  static DaemonProcess blocking(Parts parts, Strands strands) {
    return new DaemonProcess(parts, 0, strands::run);
  }

  /** Runs the task after a brief random delay. */
  void execute(Runnable task) {
    sim().agenda().after(sim().briefDelay(SOON, LATER), life(), () -> thread.accept(task));
  }

  /** Runs the task at the first tick after the delay has passed on the machine's clock. */
  void schedule(Duration delay, Runnable task) {
    long due = parts.clock().now().nanos() + delay.toNanos();
    long tick = Math.ceilDiv(due, TICK) * TICK;
    sim().agenda().at(parts.clock().virtualAt(new MonotonicTime(tick)), life(), task);
  }

  /** Returns whether a journal write can fail at all. */
  boolean mayFailToWrite() {
    return failuresPerMille > 0 || !parts.disk().volume().takesWrites();
  }

  /** Decides at random whether the current journal write fails. */
  boolean failsToWrite() {
    return failuresPerMille > 0 && sim().random().between(0, 999) < failuresPerMille;
  }

  /**
   * Runs a check from inside an actor. An exception is rethrown on the agenda, so that it ends the
   * run and not only the actor.
   */
  void check(Runnable look) {
    try {
      look.run();
    } catch (RuntimeException broken) {
      sim()
          .agenda()
          .after(
              0,
              () -> {
                throw broken;
              });
    }
  }

  Sim sim() {
    return parts.sim();
  }

  Life life() {
    return parts.life();
  }

  Disk disk() {
    return parts.disk();
  }

  Parts parts() {
    return parts;
  }
}
