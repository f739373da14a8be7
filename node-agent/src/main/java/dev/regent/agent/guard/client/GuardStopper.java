package dev.regent.agent.guard.client;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends a guard or its server. Except for {@link #kill}, it does so gently, to avoid a crash
 * recovery or a reset by the kernel watchdog.
 */
public final class GuardStopper {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration STANDBY_LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(10);

  private GuardStopper() {}

  /**
   * Shuts down the standby of a guard that is about to be replaced, and waits up to {@link
   * #STANDBY_LIMIT}. A standby that is still running then dies when the caller kills its guard.
   *
   * @param postmaster the PID of the postmaster that the guard started, as the guard reports it
   */
  static void stopStandby(GuardSettings settings, long postmaster) {
    Optional<ProcessHandle> server = ProcessHandle.of(postmaster);
    server.ifPresent(_ -> settings.account().signal(postmaster, Libc.SIGINT));
    long begun = System.nanoTime();
    while (server.filter(ProcessHandle::isAlive).isPresent()
        && System.nanoTime() - begun < STANDBY_LIMIT.toNanos()) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /**
   * Sends the guard SIGTERM, on which it disarms the kernel watchdog, and waits for its exit.
   *
   * @throws IOException when the guard does not exit
   */
  public static void stop(GuardSettings settings) throws IOException {
    GuardFiles files = new GuardFiles(settings);
    OldGuard.living(files).ifPresent(OldGuard::terminate);
    long begun = System.nanoTime();
    while (OldGuard.living(files).isPresent()) {
      if (System.nanoTime() - begun > LIMIT.toNanos()) {
        throw new IOException("it did not exit within " + LIMIT.toSeconds() + " s of SIGTERM");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /**
   * Kills the guard without a warning, to simulate a failure in a failover drill. PostgreSQL dies
   * with it.
   */
  public static void kill(GuardFiles files) throws IOException {
    OldGuard.living(files).orElseThrow(() -> new IOException("it is not running")).killAndConfirm();
  }
}
