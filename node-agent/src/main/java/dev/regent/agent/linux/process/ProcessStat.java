package dev.regent.agent.linux.process;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One process as {@code /proc/PID/stat} shows it.
 *
 * @param command the kernel's short name for it, at most 15 characters
 * @param state the state letter, such as R, S, D, T, Z or X
 * @param terminal whether it has a controlling terminal, as an interactive process does
 * @param foregroundJob whether it leads its terminal's foreground process group, but not the
 *     session
 * @param startTicks its start time in clock ticks since boot, which together with the PID
 *     identifies the process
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

  /** Reads the state of a process, or returns empty if the process does not exist. */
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
   * Returns the arguments in {@code /proc/PID/cmdline}, each terminated by a zero byte. The string
   * is empty for a zombie or a kernel thread. The result is absent if the process does not exist.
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
      // A process cannot forge the Uid line. Its name is the only earlier text in this file that it
      // controls, and the kernel escapes line breaks in the name.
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

  /** Returns whether the process is neither a zombie nor dead. State D counts as alive (V4). */
  public boolean isAlive() {
    return state != 'Z' && state != 'X' && state != 'x';
  }

  /** Returns whether the process is in interruptible sleep, which excludes waits for a disk. */
  public boolean isAsleep() {
    return state == 'S';
  }

  // The command may contain spaces and parentheses, so only the last ')' ends it.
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
