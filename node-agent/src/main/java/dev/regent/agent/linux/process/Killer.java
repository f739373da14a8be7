package dev.regent.agent.linux.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Kills every process of a data directory, and verifies that none is left (V4, H2, H3).
 *
 * <p><b>Order.</b> With {@link Manner#QUIT_THEN_KILL}, the postmaster first gets SIGQUIT and 200 ms
 * to exit. Then it gets SIGSTOP, so that it starts no more children, and all processes get SIGKILL.
 * This repeats until two consecutive scans find no process.
 *
 * <p>Killing only the postmaster is not enough: in a measurement, a busy procedure kept committing
 * for 135 s afterwards. SIGQUIT alone is not enough either, because a stopped postmaster does not
 * react to it.
 *
 * <p><b>Failure modes.</b> A process in state D, or one that the caller may not signal, survives.
 * {@link Outcome#left} then names it, and the server does not count as fenced.
 */
public final class Killer {
  private static final long QUIT_GRACE_NANOS = 200_000_000L;
  private static final long PAUSE_NANOS = 2_000_000L;
  private static final int SCANS_THAT_PROVE = 2;

  private Killer() {}

  /** Which signals are sent first. */
  public enum Manner {
    /** Sends SIGQUIT first, so that clients are notified and shared memory is released. */
    QUIT_THEN_KILL,
    /** Sends SIGSTOP and SIGKILL immediately. This is for fencing that is already late. */
    AT_ONCE
  }

  /**
   * The result of an attempt to kill.
   *
   * @param left the processes that still existed when the time limit was reached
   */
  public record Outcome(List<Long> left) {
    public Outcome {
      left = List.copyOf(left);
    }

    public boolean isGone() {
      return left.isEmpty();
    }
  }

  /** Kills the processes of any user. For test clusters; a node uses {@code Account.killAll}. */
  public static Outcome killAll(Path directory, Manner manner, Duration bound) {
    return kill(() -> Processes.in(directory), manner, bound);
  }

  /** Kills what a scan finds, sparing one process and its descendants. */
  public static Outcome killAllBut(Supplier<List<ProcessStat>> scan, long spared, Duration bound) {
    return kill(() -> without(scan.get(), spared), Manner.AT_ONCE, bound);
  }

  /**
   * Kills the processes that a scan finds, until two consecutive scans find none or the time limit
   * is reached.
   */
  public static Outcome kill(Supplier<List<ProcessStat>> scan, Manner manner, Duration bound) {
    long start = System.nanoTime();
    if (manner == Manner.QUIT_THEN_KILL) {
      quit(scan, start);
    }
    int empty = 0;
    while (true) {
      List<ProcessStat> found = scan.get();
      empty = found.isEmpty() ? empty + 1 : 0;
      if (empty == SCANS_THAT_PROVE) {
        return new Outcome(List.of());
      }
      if (!found.isEmpty() && System.nanoTime() - start >= bound.toNanos()) {
        return new Outcome(found.stream().map(ProcessStat::pid).toList());
      }
      kill(found);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private static void quit(Supplier<List<ProcessStat>> scan, long start) {
    List<ProcessStat> found = scan.get();
    Processes.roots(found).forEach(process -> Libc.kill(process.pid(), Libc.SIGQUIT));
    while (!found.isEmpty() && System.nanoTime() - start < QUIT_GRACE_NANOS) {
      LockSupport.parkNanos(PAUSE_NANOS);
      found = scan.get();
    }
  }

  /**
   * Suspends the postmaster, kills its children, and kills the postmaster last. If the postmaster
   * died first, backends would stop waiting for a synchronous standby, and their unconfirmed
   * commits would become visible (S6).
   */
  private static void kill(List<ProcessStat> found) {
    List<ProcessStat> roots = Processes.roots(found);
    roots.forEach(process -> Libc.kill(process.pid(), Libc.SIGSTOP));
    Set<Long> last = roots.stream().map(ProcessStat::pid).collect(Collectors.toSet());
    for (ProcessStat process : found) {
      if (!last.contains(process.pid())) {
        Libc.kill(process.pid(), Libc.SIGKILL);
      }
    }
    roots.forEach(process -> Libc.kill(process.pid(), Libc.SIGKILL));
  }

  private static List<ProcessStat> without(List<ProcessStat> found, long spared) {
    List<Long> family = new ArrayList<>(List.of(spared));
    List<ProcessStat> others = new ArrayList<>(found);
    others.removeIf(process -> process.pid() == spared);
    while (others.removeIf(process -> joins(family, process))) {}
    return others;
  }

  private static boolean joins(List<Long> family, ProcessStat process) {
    return family.contains(process.parent()) && family.add(process.pid());
  }
}
