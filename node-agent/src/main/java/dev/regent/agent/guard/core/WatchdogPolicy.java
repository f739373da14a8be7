package dev.regent.agent.guard.core;

import dev.regent.protocol.Invariants;
import java.time.Duration;

/**
 * The configuration of the kernel watchdog (H4).
 *
 * @param required whether a promotion requires the watchdog. Otherwise it is used if available.
 * @param timeout how long after a feed the kernel resets the machine
 * @param guardBudget the time between the armed deadline and the end of the lease
 */
public record WatchdogPolicy(boolean required, Duration timeout, Duration guardBudget) {
  public WatchdogPolicy {
    Invariants.require(timeout.isPositive(), "a watchdog without a timeout");
    Invariants.require(!guardBudget.isNegative(), "the lease ends before its deadline");
  }
}
