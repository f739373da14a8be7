package dev.regent.config.settings.local;

/**
 * The kernel watchdog, which resets a frozen machine (H4).
 *
 * @param device a path such as {@code /dev/watchdog}, which is not opened if the mode is off
 */
public record WatchdogSettings(Mode mode, String device) {
  /** Whether a watchdog is used. */
  public enum Mode {
    /** The watchdog is not used. */
    OFF,
    /** The watchdog is used if the device can be opened. */
    AUTOMATIC,
    /** A node without a watchdog is not promoted. */
    REQUIRED
  }
}
