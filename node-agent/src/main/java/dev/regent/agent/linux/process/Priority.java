package dev.regent.agent.linux.process;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The CPU priority of the daemon and the guard. During an outage, PostgreSQL starts a process for
 * each client that tries to reconnect, and at equal priority those processes delay the work that
 * would end the outage.
 */
public final class Priority {
  /** This gives a thread three times the CPU share of an ordinary one. */
  private static final int NICENESS = -5;

  private static final Duration GAP = Duration.ofMillis(100);
  private static final int ATTEMPTS = 10;
  private static final Path SELF = Path.of("/proc/self");
  private static volatile boolean isRaised;

  private Priority() {}

  /**
   * Raises the priority of this process, unless it was started with a niceness other than 0, or
   * lacks CAP_SYS_NICE. Call it before starting other threads.
   */
  public static void raise() throws IOException {
    if (Libc.niceness() != 0 || !Libc.setNiceness(0, NICENESS)) {
      return;
    }
    isRaised = true;
    try (Stream<Path> threads = Files.list(SELF.resolve("task"))) {
      threads.forEach(thread ->
          Libc.setNiceness(Integer.parseInt(String.valueOf(thread.getFileName())), NICENESS));
    }

    // With autogroups, the kernel first divides the CPU among sessions in the sense of setsid(2),
    // and each PostgreSQL backend has such a session of its own. The priority of this process's
    // session must therefore be raised too.
    long pid = ProcessHandle.current().pid();
    Path group = SELF.resolve("autogroup");
    if (Libc.sessionOf(pid) == pid && Files.isWritable(group)) {
      // A stream reports a refused write, whereas a FileChannel would hide it.
      try (var file = new FileOutputStream(group.toFile())) {
        writeInTurn(file);
      }
    }
  }

  /**
   * The kernel refuses this write if any process has made one within {@link #GAP}. That happens
   * when several containers start together, and the loser would then starve beside the others.
   */
  private static void writeInTurn(OutputStream group) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        group.write(Integer.toString(NICENESS).getBytes(StandardCharsets.US_ASCII));
        return;
      } catch (IOException refused) {
        if (attempt == ATTEMPTS) {
          throw refused;
        }
        LockSupport.parkNanos(GAP.toNanos());
      }
    }
  }

  /** Returns a builder for a program that must not inherit the raised priority. */
  public static ProcessBuilder ordinary(List<String> command) {
    List<String> prefix = isRaised ? List.of("nice", "-n", Integer.toString(-NICENESS)) : List.of();
    return new ProcessBuilder(Stream.concat(prefix.stream(), command.stream()).toList());
  }
}
