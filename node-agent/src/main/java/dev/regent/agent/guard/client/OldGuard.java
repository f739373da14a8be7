package dev.regent.agent.guard.client;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.process.GuardMain;
import dev.regent.agent.guard.wire.GuardArguments;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.LockFile;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The guard process that a lock file names, whether or not it answers.
 *
 * @param startTicks its start time, which distinguishes it from a later process with the same PID
 */
record OldGuard(long pid, long startTicks) {
  private static final Duration DEATH = Duration.ofSeconds(5);
  private static final long PAUSE_NANOS = 2_000_000L;

  /**
   * Returns the guard that the lock file names, if it is alive. PostgreSQL's user can write that
   * file, and could name any process in it. The process therefore counts only if it runs as the
   * same user as the caller, and its command line is that of this data directory's guard. An empty
   * command line counts too, because an exiting process has none.
   */
  static Optional<OldGuard> living(GuardFiles files) throws IOException {
    List<Long> numbers = LockFile.numbersIn(files.settings().postgresFiles(), files.lock());
    if (numbers.size() != 2 || numbers.getFirst() <= 1) {
      return Optional.empty();
    }
    OldGuard guard = new OldGuard(numbers.get(0), numbers.get(1));
    List<String> command = guard.command();
    boolean isGuard =
        command.contains(GuardMain.class.getName())
            && command.contains(GuardArguments.dataArgument(files.settings()));
    boolean isOurs = ProcessStat.realUid(guard.pid).equals(Optional.of(Account.SELF.uid()));
    return guard.isAlive() && isOurs && (isGuard || command.isEmpty())
        ? Optional.of(guard)
        : Optional.empty();
  }

  /**
   * Kills the guard and waits for its exit, which must precede its replacement (H3).
   *
   * @throws IOException if it does not exit in time
   */
  void killAndConfirm() throws IOException {
    long end = System.nanoTime() + DEATH.toNanos();
    if (!command().isEmpty()) {
      Libc.kill(pid, Libc.SIGKILL);
    }
    while (isAlive()) {
      if (System.nanoTime() > end) {
        throw new IOException(
            "the old guard, process " + pid + ", cannot be killed; reboot the node");
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Sends the guard SIGTERM. */
  void terminate() {
    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy);
  }

  /** Returns the process's command line, or an empty list if that cannot be read. */
  List<String> command() {
    return ProcessStat.commandLine(pid)
        .filter(line -> !line.isEmpty())
        .map(line -> List.of(line.substring(0, line.length() - 1).split("\0", -1)))
        .orElse(List.of());
  }

  private boolean isAlive() {
    return Processes.isAlive(pid, startTicks);
  }
}
