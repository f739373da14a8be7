package dev.regent.agent.guard.process;

import java.io.IOException;

/**
 * The device of the kernel watchdog (H4). It resets the machine one timeout after a feed, unless it
 * is fed again or stopped first.
 *
 * <p>A failed call throws an {@link IOException} with the reason. A failed feed never leaves the
 * watchdog running if it was stopped before.
 */
interface WatchdogDevice {
  /** Restarts the countdown. If the device is not open, this opens it and sets the timeout. */
  void feed() throws IOException;

  /** Stops the watchdog and closes the device, if it is open. */
  void rest() throws IOException;

  /** Stops the watchdog permanently, so that later feeds fail. */
  void end() throws IOException;
}
