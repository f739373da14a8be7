package dev.regent.agent.linux.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Measures the work that a process has done since it started, as the sum of its seconds of CPU time
 * and the MiB that it has read from or written to disk. Only whole units count, so that a process
 * that merely wakes up and finds nothing to do appears idle.
 *
 * <p><b>Failure modes.</b> I/O counts as zero if {@code /proc/PID/io} is not readable. The result
 * is zero for a process that has exited.
 */
public final class ProcessUsage {
  private static final long TICKS_A_SECOND = 100;
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;

  private ProcessUsage() {}

  /** Returns a number that rises while the process works. */
  public static long of(long pid) {
    return seconds(pid) + mebibytes(pid);
  }

  private static long seconds(long pid) {
    String stat = read(pid, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length <= SYSTEM_TICKS
        ? 0
        : (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]))
            / TICKS_A_SECOND;
  }

  private static long mebibytes(long pid) {
    return read(pid, "io")
            .lines()
            .filter(line -> line.startsWith("read_bytes:") || line.startsWith("write_bytes:"))
            .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
            .sum()
        >> 20;
  }

  private static String read(long pid, String file) {
    try {
      return Files.readString(
          Path.of("/proc", Long.toString(pid), file), StandardCharsets.ISO_8859_1);
    } catch (IOException goneOrClosed) {
      return "";
    }
  }
}
