package dev.regent.agent.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How much a process has done since it began, by the kernel's count: seconds of CPU time, and MiB
 * that it had read from or written to a disk. Whole units, so that a process that only wakes up to
 * find nothing to do seems to stand still.
 *
 * <p><b>Failure modes.</b> Reading and writing count nothing where {@code /proc/PID/io} is closed
 * to this process; a process that is gone has done nothing.
 */
public final class ProcessUsage {
  private static final long TICKS_A_SECOND = 100;
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;

  private ProcessUsage() {}

  /** Rises while the process works. */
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
