package dev.regent.agent.process;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One process as {@code /proc/PID/stat} shows it.
 *
 * @param command the kernel's short name, at most 15 characters
 * @param state R, S, D, T, Z, X, ...
 * @param terminal whether it has a controlling terminal: a person's
 * @param foregroundJob it leads its terminal's foreground process group, and not the session
 * @param startTicks clock ticks between boot and its start; with the pid it names one process
 */
public record ProcessStat(
    long pid,
    String command,
    char state,
    long parent,
    boolean terminal,
    boolean foregroundJob,
    long startTicks) {
  private static final int AFTER_COMMAND = 2;
  private static final int STATE = 0;
  private static final int PARENT = 1;
  private static final int SESSION = 3;
  private static final int TERMINAL = 4;
  private static final int FOREGROUND = 5;
  private static final int START = 19;
  private static final int STATUS_BYTES = 1024;
  private static final String UID_LINE = "\nUid:\t";

  /** Reads it; empty when there is no such process (any more). */
  public static Optional<ProcessStat> read(long pid) {
    // QEMU gives an emulated process a /proc/PID/stat of its own, with a different start time.
    // The main thread's file has the same fields, and always comes from the kernel.
    try (FileInputStream file = new FileInputStream("/proc/" + pid + "/task/" + pid + "/stat")) {
      return Optional.of(parse(pid, new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /**
   * The arguments of a process as {@code /proc/PID/cmdline} shows them, each ended by a zero byte:
   * blank of a zombie and of a process of the kernel; empty when there is none (any more).
   */
  public static Optional<String> commandLine(long pid) {
    try (FileInputStream file = new FileInputStream("/proc/" + pid + "/cmdline")) {
      return Optional.of(new String(file.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** The real user ID of a process; empty when there is no such process (any more). */
  public static Optional<Integer> realUid(long pid) {
    try (FileInputStream file = new FileInputStream("/proc/" + pid + "/status")) {
      // The kernel escapes line breaks in the name, which is the only text before this line.
      String status = new String(file.readNBytes(STATUS_BYTES), StandardCharsets.ISO_8859_1);
      int start = status.indexOf(UID_LINE) + UID_LINE.length();
      return start < UID_LINE.length()
          ? Optional.empty()
          : Optional.of(Integer.parseUnsignedInt(status, start, status.indexOf('\t', start), 10));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** The name of the kernel function in which a process sleeps. */
  public static String waitChannel(long pid) throws IOException {
    return Files.readString(Path.of("/proc/" + pid + "/wchan"));
  }

  /** A zombie or a dead one runs nothing any more; D is alive (V4). */
  public boolean isAlive() {
    return state != 'Z' && state != 'X' && state != 'x';
  }

  /** It waits for something other than a disk. */
  public boolean isAsleep() {
    return state == 'S';
  }

  // The command may hold blanks and parentheses, so that only the last ')' ends it.
  static ProcessStat parse(long pid, String line) {
    int open = line.indexOf('(');
    int close = line.lastIndexOf(')');
    String[] rest = line.substring(close + AFTER_COMMAND).split(" ", -1);
    return new ProcessStat(
        pid,
        line.substring(open + 1, close),
        rest[STATE].charAt(0),
        Long.parseLong(rest[PARENT]),
        !rest[TERMINAL].equals("0"),
        Long.parseLong(rest[FOREGROUND]) == pid && Long.parseLong(rest[SESSION]) != pid,
        Long.parseLong(rest[START].trim()));
  }
}
