package dev.regent.agent.linux.files;

import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * An operating-system user for whom Regent acts.
 *
 * @param groups all of its groups; none for a user that has no login on this host
 */
public record Account(int uid, int gid, List<Integer> groups) {
  /** The user that runs this process. Acting for it changes no ID. */
  public static final Account SELF =
      new Account(SystemCalls.effectiveUid(), SystemCalls.effectiveGid(), List.of());

  /** The kernel's overflow ID, which owns nothing; most systems call it "nobody". */
  public static final Account UNPRIVILEGED = new Account(65534, 65534, List.of());

  private static final Map<String, Account> BY_NAME = new ConcurrentHashMap<>();
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(30);

  public Account {
    groups = List.copyOf(groups);
  }

  /** Whether this process runs as root, and so can act for other users. */
  public static boolean isRoot() {
    return SELF.uid == 0;
  }

  /**
   * The user with this name or number; {@link #SELF} in a process that is not root.
   *
   * @throws IOException if there is no such user
   */
  public static Account named(String name) throws IOException {
    Account known = isRoot() ? BY_NAME.get(name) : SELF;
    if (known == null) {
      Login login = Login.of(name);
      String groups = Commands.output(List.of("id", "-G", "--", login.name()), LOOKUP_LIMIT);
      List<Integer> ids =
          Stream.of(groups.strip().split(" ", -1)).map(Integer::parseUnsignedInt).toList();
      known = new Account(login.uid(), login.gid(), ids);
      BY_NAME.put(name, known);
    }
    return known;
  }

  /**
   * Returns a user without a login on this host, such as a container's. It has only the
   * unprivileged group. In a process that is not root, this returns {@link #SELF}.
   */
  public static Account numbered(int uid) {
    return isRoot() ? new Account(uid, UNPRIVILEGED.gid, List.of()) : SELF;
  }

  /** Whether acting for this user needs no change of IDs. */
  public boolean isSelf() {
    return uid == SELF.uid;
  }

  /** Returns the words to put before a command so that it runs as this user. */
  public List<String> commandPrefix() {
    if (isSelf()) {
      return List.of();
    }

    return List.of(
        "setpriv",
        "--reuid=" + Integer.toUnsignedString(uid),
        "--regid=" + Integer.toUnsignedString(gid),
        groups.isEmpty() ? "--clear-groups" : "--init-groups");
  }

  /**
   * Like {@link #commandPrefix}, but also starts a new session, so that the program cannot inject
   * input into root's terminal.
   */
  public List<String> detachedPrefix() {
    return isSelf()
        ? List.of()
        : Stream.concat(Stream.of("setsid"), commandPrefix().stream()).toList();
  }

  /**
   * Sends a signal if the process belongs to this user. The owner is checked because PostgreSQL's
   * user could forge the process IDs in PostgreSQL's files and views, and so make root signal any
   * process.
   *
   * @return whether the signal was sent
   */
  public boolean signal(long pid, int signal) {
    return pid > 1 && owns(pid) && Libc.kill(pid, signal);
  }

  /** Kills the process group that {@code leader} leads, if that process belongs to this user. */
  public void killGroup(long leader) {
    if (leader > 1 && owns(leader)) {
      Libc.killGroup(leader);
    }
  }

  /**
   * This user's processes whose working directory is {@code directory} (V4). A child of this
   * process counts too, because it may be about to switch to this user. Other users' processes are
   * left out. They cannot be this PostgreSQL server, and replacing the directory with a link to
   * their working directory must not get them killed.
   */
  public List<ProcessStat> processesIn(Path directory) {
    long self = ProcessHandle.current().pid();
    return Processes.in(directory).stream()
        .filter(process -> process.parent() == self || owns(process.pid()))
        .toList();
  }

  /** Kills the {@link #processesIn} a directory, and waits until they are gone. */
  public Killer.Outcome killAll(Path directory, Killer.Manner manner, Duration bound) {
    return Killer.kill(() -> processesIn(directory), manner, bound);
  }

  /** Like {@link #killAll}, but spares one process and its descendants. */
  public Killer.Outcome killAllBut(Path directory, long spared, Duration bound) {
    return Killer.killAllBut(() -> processesIn(directory), spared, bound);
  }

  /** Kills this user's processes whose command line contains {@code text}. */
  public Killer.Outcome killAllWith(String text, Duration bound) {
    return Killer.kill(
        () ->
            ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(this::owns)
                .filter(pid -> ProcessStat.commandLine(pid).orElse("").contains(text))
                .flatMap(pid -> ProcessStat.read(pid).stream())
                .toList(),
        Killer.Manner.AT_ONCE,
        bound);
  }

  private boolean owns(long pid) {
    return isSelf() || ProcessStat.realUid(pid).equals(Optional.of(uid));
  }

  /** Returns how often this process has done something with the IDs of another account. */
  public static long visits() {
    return AccountThreads.VISITS.sum();
  }
}
