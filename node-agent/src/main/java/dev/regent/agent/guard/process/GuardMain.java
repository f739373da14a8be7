package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.core.GuardState;
import dev.regent.agent.guard.core.VipState;
import dev.regent.agent.guard.core.Watchdog;
import dev.regent.agent.guard.core.WatchdogPolicy;
import dev.regent.agent.guard.wire.GuardArguments;
import dev.regent.agent.linux.files.LockFile;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.Priority;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.channels.ServerSocketChannel;
import java.time.Instant;
import java.util.List;

/**
 * The entry point of the guard process (H3).
 *
 * <p>If the guard cannot start, it prints the reason and exits with status 3. Possible causes are
 * another guard, an invalid setting or an unwritable directory. Once started, it ends only on a
 * signal or an internal error. After an internal error it first fences the server, unless paused,
 * because nothing would enforce the deadline.
 */
public final class GuardMain {
  private static final int CANNOT_BEGIN = 3;

  private GuardMain() {}

  /** Runs the guard until it is killed. */
  public static void main(String[] arguments) {
    try {
      Priority.raise();
    } catch (IOException refused) {
      System.err.println(
          Instant.now() + " cannot raise the CPU priority: " + Failure.describe(refused));
    }

    try {
      GuardFiles files = new GuardFiles(GuardArguments.parse(List.of(arguments)));
      guard(files, Machine.real(files.settings()));
    } catch (IOException | IllegalArgumentException | IllegalStateException problem) {
      System.err.println(Instant.now() + " the guard cannot start: " + Failure.describe(problem));
      System.exit(CANNOT_BEGIN);
    }
  }

  /** Runs the guard with the given clock and watchdog, and never returns normally. */
  static void guard(GuardFiles files, Machine machine) throws IOException {
    GuardSettings settings = files.settings();
    SingleGuard single = new SingleGuard(files);
    LockFile lock = single.lock();
    MemoryProtection.apply();
    GuardLog log = new GuardLog();
    SessionStore sessions = new SessionStore(files.session());
    GuardState begin =
        GuardState.begin(
            sessions.next(settings.node(), Instant.now(), random()),
            files.isPaused(),
            settings.vip().isPresent() ? VipState.UNWANTED : VipState.ABSENT,
            watchdog(settings));
    GuardLoop loop = new GuardLoop(begin, machine.clock(), log);
    ExitFence last = new ExitFence(files, loop, machine);
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> last.breakDown(cause));
    last.atShutdown();
    GuardEffectRunner runner = new GuardEffectRunner(files, loop, machine, log);
    FenceWarmUp.run(settings, log);
    ServerSocketChannel server = single.listen();
    log.say(
        "guard started: session="
            + begin.session()
            + " paused="
            + begin.paused()
            + " data-directory="
            + settings.dataDirectory()
            + settings.vip().map(vip -> " vip=" + String.join(",", vip.addresses())).orElse("")
            + settings.watchdog().map(watchdog -> " watchdog=" + watchdog.device()).orElse(""));
    try {
      // The priority of the loop's thread is raised last. New threads inherit it, and the thread
      // that starts PostgreSQL must not have it.
      Libc.hurry();
      loop.run(server, runner);
    } catch (IOException | RuntimeException cause) {
      last.breakDown(cause);
    } finally {
      Reference.reachabilityFence(lock);
    }
  }

  private static Watchdog watchdog(GuardSettings settings) {
    return settings
        .watchdog()
        .map(it -> new WatchdogPolicy(it.required(), it.timeout(), it.guardBudget()))
        .map(Watchdog::of)
        .orElse(Watchdog.NONE);
  }

  private static long random() throws IOException {
    try (DataInputStream source = new DataInputStream(new FileInputStream("/dev/urandom"))) {
      return source.readLong();
    }
  }
}
