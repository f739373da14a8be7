package dev.regent.agent.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A release of Linux, and what it can do. One whose number cannot be read can do nothing of this.
 *
 * @param name as {@code uname -r} prints it
 */
public record KernelRelease(String name) {
  private static final Pattern NUMBER = Pattern.compile("^(\\d+)\\.(\\d+)");

  /** The one that runs. */
  public static KernelRelease running() {
    return new KernelRelease(System.getProperty("os.version", ""));
  }

  /** Whether pidfd_open(2) is there, by which the end of any process is noticed at once. */
  public boolean hasPidfd() {
    return isAtLeast(5, 3);
  }

  /**
   * Whether syncfs(2) reports data that could not be written. Where it does not, recovery would go
   * on from a loss that only the kernel's log shows.
   */
  public boolean syncfsReportsErrors() {
    return isAtLeast(5, 8);
  }

  private boolean isAtLeast(int major, int minor) {
    Matcher number = NUMBER.matcher(name);
    if (!number.find()) {
      return false;
    }
    int own = Integer.parseInt(number.group(1));
    return own > major || (own == major && Integer.parseInt(number.group(2)) >= minor);
  }
}
