package dev.regent.agent.daemon.startup;

import dev.regent.agent.guard.GuardSettings.WatchdogSettings;
import dev.regent.agent.guard.process.LinuxWatchdog;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the kernel watchdog at startup. A standby's guard does not open the watchdog until a
 * failover, so a problem would otherwise go unnoticed until then.
 */
public final class WatchdogCheck {
  private static final Logger LOG = LoggerFactory.getLogger(WatchdogCheck.class);

  private WatchdogCheck() {}

  /**
   * Returns a warning if the watchdog is required and unusable. Call this only while the guard is
   * not armed, that is, not enforcing a lease.
   */
  public static Optional<String> warning(WatchdogSettings watchdog) {
    try {
      if (!LinuxWatchdog.tryOut(watchdog.device(), watchdog.timeout())) {
        LOG.info("The watchdog was not tried, because it may be impossible to stop.");
      }
      return Optional.empty();
    } catch (IOException unfit) {
      if (!watchdog.required()) {
        LOG.warn("The watchdog cannot be used: {}", unfit.getMessage());
        return Optional.empty();
      }
      return Optional.of(
          "This node cannot be promoted without a watchdog. Fix the following and restart its"
              + " daemon: "
              + unfit.getMessage());
    }
  }
}
