package dev.regent.agent.linux.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the processes whose working directory is a given directory. Fencing is complete when it
 * finds none in the data directory (V4).
 *
 * <p>The comparison uses device and inode, so the path by which a process entered the directory
 * does not matter. This covers the postmaster, its children and the programs that they start.
 * Zombies do not count, but processes in state D do.
 *
 * <p>The calling process is never included. Neither is a process that has a controlling terminal
 * and is not a database server, such as an operator's shell or editor. It cannot commit, so there
 * is no reason to kill it.
 *
 * <p><b>Failure modes.</b> A daemon that is not root cannot see the working directory of another
 * user's process. Such a process could not open the data directory either (mode 0700).
 */
public final class Processes {
  private static final Path PROC = Path.of("/proc");

  private Processes() {}

  /** Returns all live processes in a directory, or none if the directory does not exist. */
  public static List<ProcessStat> in(Path directory) {
    Optional<Object> wanted = identity(directory);
    return wanted.map(Processes::workingIn).orElse(List.of());
  }

  /** Returns whether the directory is the working directory of the process. */
  public static boolean worksIn(long pid, Path directory) throws IOException {
    return Files.isSameFile(PROC.resolve(pid + "/cwd"), directory);
  }

  /** Returns the name, without its directory, of a matching file that a process has open. */
  public static Optional<String> openFile(long pid, Predicate<String> wanted) {
    Path descriptors = PROC.resolve(pid + "/fd");
    String[] numbers = descriptors.toFile().list();
    return Stream.of(numbers == null ? new String[0] : numbers)
        .flatMap(number -> nameOf(descriptors.resolve(number)).stream())
        .filter(wanted)
        .findFirst();
  }

  private static Optional<String> nameOf(Path descriptor) {
    try {
      return Optional.of(String.valueOf(Files.readSymbolicLink(descriptor).getFileName()));
    } catch (IOException closedMeanwhile) {
      return Optional.empty();
    }
  }

  /** Ends the protection from the out-of-memory killer that a child has inherited. */
  public static void exposeToOomKiller(long pid) throws IOException {
    if (!Files.readString(PROC.resolve("self/oom_score_adj")).strip().equals("0")) {
      Files.writeString(PROC.resolve(pid + "/oom_score_adj"), "0");
    }
  }

  /** Returns whether the process with this PID and start time exists and is not a zombie. */
  public static boolean isAlive(long pid, long startTicks) {
    return ProcessStat.read(pid)
        .filter(found -> found.startTicks() == startTicks && found.isAlive())
        .isPresent();
  }

  /**
   * Returns the processes whose parent is not in the list: the postmaster, or orphaned backends.
   */
  public static List<ProcessStat> roots(List<ProcessStat> found) {
    Set<Long> pids = found.stream().map(ProcessStat::pid).collect(Collectors.toSet());
    return found.stream().filter(process -> !pids.contains(process.parent())).toList();
  }

  /** Returns the device and inode of a directory as a comparable value, following links. */
  static Optional<Object> identity(Path directory) {
    try {
      return Optional.ofNullable(
          Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  private static List<ProcessStat> workingIn(Object wanted) {
    long self = ProcessHandle.current().pid();
    List<ProcessStat> found = new ArrayList<>();
    for (String name : numbered()) {
      long pid = Long.parseLong(name);
      if (pid != self
          && identity(PROC.resolve(name).resolve("cwd")).filter(wanted::equals).isPresent()) {
        ProcessStat.read(pid).filter(Processes::counts).ifPresent(found::add);
      }
    }
    return List.copyOf(found);
  }

  private static List<String> numbered() {
    String[] names = new File("/proc").list((proc, name) -> Character.isDigit(name.charAt(0)));
    if (names == null) {
      throw new IllegalStateException(
          "/proc cannot be read; mount it, because Regent cannot fence PostgreSQL without it");
    }
    return List.of(names);
  }

  private static boolean counts(ProcessStat process) {
    return process.isAlive() && !(process.terminal() && !isServer(process.pid()));
  }

  // A process whose binary cannot be identified counts as a server.
  private static boolean isServer(long pid) {
    try {
      String program = Files.readSymbolicLink(PROC.resolve(pid + "/exe")).toString();
      return program.contains("postgres") || program.contains("gauss");
    } catch (IOException unknown) {
      return true;
    }
  }
}
