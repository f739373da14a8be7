package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The resource usage of a process, according to /proc.
 *
 * @param residentKilobytes VmRSS: the pages in memory, including shared ones
 * @param proportionalKilobytes PSS: the same, with each page divided among the processes that share
 *     it; 0 if the kernel hides it
 * @param cpuTicks the user and system time in ticks of 10 ms, including that of exited children
 */
public record ProcessUse(long residentKilobytes, long proportionalKilobytes, long cpuTicks) {
  public static final ProcessUse NONE = new ProcessUse(0, 0, 0);

  public static final int TICK_MILLIS = 10;

  /**
   * The index range of the fields utime, stime, cutime and cstime in /proc/PID/stat, counted after
   * the command name.
   */
  private static final int CPU = 11;

  private static final int CPU_END = 15;

  /**
   * Reads the usage of a process.
   *
   * @throws IOException if the process does not exist
   */
  public static ProcessUse of(long process) throws IOException {
    Path proc = Path.of("/proc", Long.toString(process));
    return new ProcessUse(
        kilobytes(Files.readAllLines(proc.resolve("status")), "VmRSS:"),
        kilobytes(rollup(proc), "Pss:"),
        ticks(Files.readString(proc.resolve("stat"))));
  }

  private static List<String> rollup(Path proc) {
    try {
      return Files.readAllLines(proc.resolve("smaps_rollup"));
    } catch (IOException hidden) {
      return List.of();
    }
  }

  static long kilobytes(List<String> lines, String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.replaceAll("[^0-9]", ""))
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElse(0);
  }

  static long ticks(String stat) {
    // The command name may contain spaces and parentheses, so only the last ')' ends it.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return List.of(fields).subList(CPU, CPU_END).stream().mapToLong(Long::parseLong).sum();
  }

  public long residentMegabytes() {
    return residentKilobytes / 1024;
  }

  /** Returns the CPU usage since an earlier reading, as a percentage of one core. */
  public double cpuPercent(ProcessUse earlier, Duration between) {
    return 100.0 * (cpuTicks - earlier.cpuTicks) * TICK_MILLIS / between.toMillis();
  }

  /** Returns the memory that the kernel cannot reclaim without swap. */
  public static long anonymousKilobytes(long process) throws IOException {
    return kilobytes(
        Files.readAllLines(Path.of("/proc", Long.toString(process), "status")), "RssAnon:");
  }
}
