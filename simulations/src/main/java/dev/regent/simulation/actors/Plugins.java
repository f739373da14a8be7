package dev.regent.simulation.actors;

import akka.actor.ActorSystem;
import dev.regent.simulation.world.node.Disk;

/** The code that the simulated journal and snapshot store share. */
final class Plugins {
  private Plugins() {}

  static DaemonProcess process(ActorSystem system) {
    return system.settings().setup().get(DaemonProcess.class).orElseThrow();
  }

  static StoredJournal journal(DaemonProcess process) {
    return process.disk().file(StoredJournal.class, StoredJournal::new);
  }

  /**
   * Makes the journal write that is in progress durable, and reports its events to the invariant
   * checks.
   */
  static void keep(DaemonProcess process) {
    journal(process)
        .keep()
        .ifPresent(write ->
            write
                .events()
                .forEach(event -> {
                  process.disk().append(event);
                  process.sim().probe().stored(process.disk().node(), event);
                }));
  }

  /** Decides at random whether the journal write that is in progress reaches the disk. */
  static void leaveToChance(DaemonProcess process) {
    boolean reached = process.sim().random().percent(50);
    if (reached && process.disk().volume().takesWrites()) {
      keep(process);
    } else {
      journal(process).drop();
    }
  }

  static void afterReading(DaemonProcess process, Runnable what) {
    process.sim().agenda().after(process.sim().briefDelay(300, 3_000), process.life(), what);
  }

  static void afterWriting(DaemonProcess process, Runnable what) {
    process
        .sim()
        .agenda()
        .after(
            Disk.latency(process.sim()),
            process.life(),
            () -> process.disk().volume().whenItAnswers(process.life(), what));
  }
}
