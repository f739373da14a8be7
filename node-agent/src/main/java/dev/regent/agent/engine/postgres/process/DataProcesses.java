package dev.regent.agent.engine.postgres.process;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.ProcessUsage;
import dev.regent.agent.linux.process.Processes;
import dev.regent.controller.task.WorkCounter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The processes of the data directory. These are the processes whose working directory it is, and
 * that belong to PostgreSQL's user or are children of this process. The guard uses the same
 * definition (V4).
 */
public record DataProcesses(Layout layout) {
  /**
   * Matches titles like {@code postgres: startup recovering 0000...}, with or without a {@code
   * cluster_name}.
   */
  private static final Pattern RECOVERS = Pattern.compile("postgres: (.*: )?startup[ \\x00]");

  private static final Pattern RECEIVES = Pattern.compile("postgres: (.*: )?walreceiver[ \\x00]");

  /** The number of lines in postmaster.pid that come before the server's status. */
  private static final int STATUS_LINE = 7;

  /** Identifies a process. The start time distinguishes it from a later one with the same PID. */
  public record Identity(long pid, long startTicks) {}

  /**
   * Returns the process in postmaster.pid, if it is alive and its working directory is the data
   * directory.
   */
  public Optional<Identity> postmaster() {
    return postmaster(_ -> true);
  }

  /** Returns the postmaster if it is running, but has not begun to accept connections. */
  public Optional<Identity> startingPostmaster() {
    return postmaster(lockFile -> hasStatus(lockFile, "starting"));
  }

  /** Returns the postmaster if it accepts connections. */
  public Optional<Identity> readyPostmaster() {
    return postmaster(lockFile -> hasStatus(lockFile, "ready"));
  }

  /** Returns whether the postmaster has begun to shut down, and has not exited yet. */
  public boolean isStopping() {
    return postmaster(lockFile -> hasStatus(lockFile, "stopping")).isPresent();
  }

  private static boolean hasStatus(String lockFile, String status) {
    return lockFile.lines().skip(STATUS_LINE).limit(1).map(String::strip).anyMatch(status::equals);
  }

  private Optional<Identity> postmaster(Predicate<String> isWanted) {
    try {
      Optional<String> text = layout.files().read(layout.postmasterPid()).filter(isWanted);
      if (text.isEmpty()) {
        return Optional.empty();
      }
      long pid = firstNumber(text.get());
      return worksHere(pid) ? identity(pid) : Optional.empty();
    } catch (IOException | NumberFormatException beingWritten) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether the postmaster is sleeping in the call that waits for connections: {@code
   * select}, or {@code epoll} since PostgreSQL 16. Returns false if the kernel does not tell.
   */
  public static boolean isWaitingForClients(Identity postmaster) {
    return ProcessStat.read(postmaster.pid())
            .filter(found -> found.state() == 'S' && found.startTicks() == postmaster.startTicks())
            .isPresent()
        && isPolling(postmaster.pid()).orElse(false);
  }

  /**
   * Returns whether a process sleeps in select or epoll, or nothing if the kernel does not tell.
   */
  public static Optional<Boolean> isPolling(long pid) {
    try {
      String sleepsIn = ProcessStat.waitChannel(pid);
      return sleepsIn.equals("0")
          ? Optional.empty()
          : Optional.of(sleepsIn.contains("poll") || sleepsIn.contains("select"));
    } catch (IOException untold) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether a PostgreSQL lock file of this data directory is stale, although its PID
   * exists. That is the case if the process has another working directory or is a zombie. Returns
   * false when in doubt.
   */
  public boolean isOfNobody(Path lockFile) {
    try {
      String text = layout.files().read(lockFile).orElse("");
      boolean ours =
          text.lines()
              .skip(1)
              .findFirst()
              .filter(directory -> Path.of(directory).equals(layout.data().normalize()))
              .isPresent();
      Optional<ProcessStat> named = ProcessStat.read(firstNumber(text));
      return ours && named.isPresent() && (!named.get().isAlive() || !worksHere(named.get().pid()));
    } catch (IOException | IllegalArgumentException beingWritten) {
      return false;
    }
  }

  private static long firstNumber(String lockFile) {
    return Long.parseLong(lockFile.lines().findFirst().orElse("0").strip());
  }

  private boolean worksHere(long pid) throws IOException {
    return Processes.worksIn(pid, layout.data());
  }

  /** Returns all live processes of the data directory. */
  public List<Long> left() {
    WorkCounter.PROCESS_SCANS.add();
    return account().processesIn(layout.data()).stream().map(ProcessStat::pid).toList();
  }

  /**
   * Signals a process whose PID PostgreSQL supplied, provided that the process belongs to
   * PostgreSQL's user.
   */
  public void signal(long pid, int signal) {
    var _ = account().signal(pid, signal);
  }

  /** Signals the postmaster, if there is one. */
  public void signalPostmaster(int signal) {
    postmaster().ifPresent(postmaster -> signal(postmaster.pid(), signal));
  }

  /**
   * Returns PostgreSQL's user. The lookup is not expected to fail, because it succeeded when the
   * engine was opened.
   */
  private Account account() {
    try {
      return layout.files().account();
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  /**
   * Returns the postmaster's children that are waiting for their client's first message. Until it
   * arrives, they have the same process title as the postmaster.
   */
  public List<Long> waitingForClients() {
    Optional<Long> postmaster = postmaster().map(Identity::pid);
    Optional<String> its = postmaster.flatMap(ProcessStat::commandLine);
    return its.isEmpty()
        ? List.of()
        : left().stream()
            .filter(pid -> !postmaster.equals(Optional.of(pid)))
            .filter(pid -> ProcessStat.commandLine(pid).equals(its))
            .toList();
  }

  /**
   * Returns a number that rises with the CPU time and disk traffic of the startup process ({@link
   * ProcessUsage}), or empty if there is no such process. It shows progress even before the server
   * answers, and during the replay of a single record.
   */
  public Optional<Long> recoveryWork() {
    return startupProcesses().map(ProcessUsage::of).max(Long::compare);
  }

  /** Returns the startup process and the programs that it runs. */
  public List<Long> recovering() {
    return startupProcesses().flatMap(pid -> WorkWatch.withDescendants(pid).stream()).toList();
  }

  /**
   * Kills the programs that a {@code restore_command} is running, without waiting for them. The
   * shell that the startup process has started for the command is spared.
   */
  public void killRestoring() {
    List<Long> startup = startupAmong(left()).toList();
    startup.stream()
        .flatMap(pid -> WorkWatch.withDescendants(pid).stream().skip(1))
        .flatMap(pid -> ProcessStat.read(pid).stream())
        .filter(process -> !startup.contains(process.parent()))
        .toList()
        .forEach(process -> signal(process.pid(), Libc.SIGKILL));
  }

  /** A shutdown ends the recovery, and a scan would compete with the sessions that are exiting. */
  private Stream<Long> startupProcesses() {
    return isStopping() ? Stream.empty() : startupAmong(left());
  }

  public static Stream<Long> startupAmong(List<Long> processes) {
    return titled(processes, RECOVERS);
  }

  public static Stream<Long> receiversAmong(List<Long> processes) {
    return titled(processes, RECEIVES);
  }

  private static Stream<Long> titled(List<Long> processes, Pattern title) {
    return processes.stream()
        .filter(pid -> title.matcher(ProcessStat.commandLine(pid).orElse("")).lookingAt());
  }

  /** Returns empty if the process does not exist or is a zombie. */
  static Optional<Identity> identity(long pid) {
    return ProcessStat.read(pid)
        .filter(ProcessStat::isAlive)
        .map(found -> new Identity(found.pid(), found.startTicks()));
  }
}
