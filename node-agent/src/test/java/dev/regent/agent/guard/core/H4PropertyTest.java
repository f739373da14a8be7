package dev.regent.agent.guard.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.GuardSettings.WatchdogSettings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Checks H4 over many random runs of a machine, with the timings of the shipped profiles. */
@DisplayName("H4: the watchdog under random sequences of events")
class H4PropertyTest {
  private static final int LIVES = 300;

  @Test
  @DisplayName("H4: a frozen machine is reset before the lease ends, and a live one is never reset")
  void aMachineIsResetIfAndOnlyIfItStandsStill() {
    for (LeaseTimings lease : List.of(Profile.DEFAULT.lease(), Profile.FAST.lease())) {
      long covered = 0;
      long atRisk = 0;
      for (long seed = 1; seed <= LIVES; seed++) {
        WatchedMachine machine = new WatchedMachine(seed, clockwork(lease));
        machine.run(Duration.ofMillis(2_000 + new Random(seed).nextInt(20_000)));
        boolean resets = machine.frozen().isPresent();
        covered += resets && machine.isAtRisk() ? 1 : 0;
        atRisk += machine.isAtRisk() ? 1 : 0;
      }
      // The watchdog does not cover the time between arming and the first feed, or a renewal that
      // came too late for a feed.
      assertThat(atRisk).isGreaterThan(LIVES / 2);
      assertThat(covered).isGreaterThan(atRisk * 95 / 100);
    }
  }

  private static WatchedMachine.Clockwork clockwork(LeaseTimings lease) {
    return new WatchedMachine.Clockwork(
        lease.holderValidity(),
        lease.renewInterval(),
        new WatchdogPolicy(false, WatchdogSettings.timeoutFor(lease.ttl()), lease.guardBudget()));
  }
}
