package dev.regent.agent.guard.process;

import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.GuardRules;
import dev.regent.agent.linux.clock.BootClock;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import java.io.IOException;

/** Feeds and stops the kernel watchdog (H4). It has its own thread, because a driver may hang. */
final class WatchdogEffectRunner {
  private final WatchdogDevice device;
  private final GuardLoop loop;
  private final BootClock clock;
  private final Worker worker = Worker.urgent("watchdog");

  WatchdogEffectRunner(WatchdogDevice device, GuardLoop loop, BootClock clock) {
    this.device = device;
    this.loop = loop;
    this.clock = clock;
  }

  void begin(GuardEffect.WatchdogChange change) {
    worker.begin(() -> loop.post(carryOut(change)));
  }

  private GuardInput carryOut(GuardEffect.WatchdogChange change) {
    try {
      return switch (change) {
        case GuardEffect.FeedWatchdog(Token token) -> feed(token);
        case GuardEffect.RestWatchdog() -> rest();
      };
    } catch (IOException problem) {
      return new GuardInput.WatchdogFailed(String.valueOf(problem.getMessage()));
    }
  }

  // Feeds the watchdog after checking {@code GuardRules.mayFeed} again, because the task may have
  // been queued while the machine was frozen. A feed that late would put the reset after the end of
  // the lease.
  private GuardInput feed(Token token) throws IOException {
    MonotonicTime at = clock.now();
    if (!GuardRules.mayFeed(loop.state(), at)) {
      return new GuardInput.WatchdogSkipped();
    }
    device.feed();
    return new GuardInput.WatchdogFed(token, at);
  }

  private GuardInput rest() throws IOException {
    device.rest();
    return new GuardInput.WatchdogRested();
  }
}
