package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills the server when the guard exits after an internal error, and stops it when the guard is
 * told to terminate, because nothing would enforce the deadline afterward. During a pause, this
 * class kills no process, but a guard that is told to terminate still shuts its server down.
 *
 * <p>The kernel watchdog is stopped only during a pause or if no process is left (H4). Otherwise
 * the kernel resets the machine.
 */
final class ExitFence {
  private static final int BROKEN = 70;
  private static final Duration BOUND = Duration.ofSeconds(3);
  private static final Duration FAST_SHUTDOWN = Duration.ofSeconds(80);
  private static final Duration POLL = Duration.ofMillis(10);

  private final GuardFiles files;
  private final GuardLoop loop;
  private final Machine machine;

  ExitFence(GuardFiles files, GuardLoop loop, Machine machine) {
    this.files = files;
    this.loop = loop;
    this.machine = machine;
  }

  /**
   * Kills the server, unless paused, and halts the JVM after an internal error. It does not return.
   */
  void breakDown(Throwable cause) {
    try {
      cause.printStackTrace();
      kill();
    } finally {
      Runtime.getRuntime().halt(BROKEN);
    }
  }

  /**
   * Registers a shutdown hook for the SIGTERM that the guard gets when the machine shuts down. The
   * hook cleanly stops the server that the guard started, even during a pause, because that server
   * would otherwise get SIGQUIT when the guard exits. The hook also stops the watchdog, which could
   * otherwise reset the machine while the machine is still writing to its disks.
   */
  void atShutdown() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "last-act"));
  }

  /**
   * Requests a fast shutdown of the server and waits for it. The guard's loop keeps running
   * meanwhile, and still kills at the deadline (H3).
   */
  private void stop() {
    List<ProcessHandle> servers = ProcessHandle.current().children().toList();
    servers.forEach(server -> files.settings().account().signal(server.pid(), Libc.SIGINT));
    long begun = System.nanoTime();
    while (servers.stream().anyMatch(ProcessHandle::isAlive)
        && System.nanoTime() - begun < FAST_SHUTDOWN.toNanos()) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    if (machine.watchdog().isPresent()) {
      kill();
    }
  }

  private void kill() {
    boolean harmless =
        loop.state().paused()
            || files
                .settings()
                .account()
                .killAll(files.settings().dataDirectory(), Killer.Manner.AT_ONCE, BOUND)
                .isGone();
    if (harmless && machine.watchdog().isPresent()) {
      try {
        machine.watchdog().get().end();
      } catch (IOException problem) {
        System.err.println(
            Instant.now() + " guard: cannot disarm the watchdog: " + Failure.describe(problem));
      }
    }
  }
}
