package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.linux.clock.BootClock;
import java.io.IOException;
import java.util.Optional;

/** The machine's clock and, if one is configured, its kernel watchdog (H4). */
record Machine(BootClock clock, Optional<WatchdogDevice> watchdog) {
  /** Returns the machine on which this process runs. */
  static Machine real(GuardSettings settings) throws IOException {
    if (settings.watchdog().isPresent()) {
      LinuxWatchdog.drill();
    }
    return new Machine(
        BootClock.open(),
        settings.watchdog().map(it -> LinuxWatchdog.at(it.device(), it.timeout())));
  }
}
