package dev.regent.agent.linux.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Linux kernel release and its features. If the version number cannot be parsed, all features are
 * assumed to be missing.
 *
 * @param name the release as {@code uname -r} prints it
 */
public record KernelRelease(String name) {
  private static final Pattern NUMBER = Pattern.compile("^(\\d+)\\.(\\d+)");

  /** Returns the release of the running kernel. */
  public static KernelRelease running() {
    return new KernelRelease(System.getProperty("os.version", ""));
  }

  /** Returns whether the kernel has pidfd_open(2), which reports any process's exit at once. */
  public boolean hasPidfd() {
    return isAtLeast(5, 3);
  }

  /**
   * Returns whether syncfs(2) reports write errors. If it does not, recovery could continue after a
   * data loss that only the kernel log shows.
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
