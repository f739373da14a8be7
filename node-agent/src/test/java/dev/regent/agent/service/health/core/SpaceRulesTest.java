package dev.regent.agent.service.health.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SpaceRulesTest {
  private static final long MB = 1 << 20;
  private static final long TOTAL = 100_000 * MB;

  private SpaceState state = SpaceState.NONE;
  private MonotonicTime now = MonotonicTime.ZERO;

  private static SpaceReading reading(long total, long free) {
    return new SpaceReading(total, free, SpaceReading.Reserve.NOT_NEEDED, 0, Optional.empty());
  }

  private void second(long total, long free, Autonomy autonomy) {
    now = now.plus(Duration.ofSeconds(1));
    state = SpaceRules.decide(state, reading(total, free), autonomy, now).next();
  }

  @Test
  void aSteadyRateIsAnnouncedSixHoursAhead() {
    long free = TOTAL * 3 / 4;
    for (; !state.low(); free -= MB) {
      second(TOTAL, free, Autonomy.ON);
    }
    assertThat(state.timeLeft(reading(TOTAL, free)).orElseThrow())
        .isBetween(Duration.ofMinutes(359), Duration.ofMinutes(360));
  }

  @Test
  void eightMinutesOfBulkLoadAreNoTrend() {
    for (int time = 0; time < 7200; time++) {
      second(TOTAL, TOTAL * 8 / 10 - Math.clamp(time - 3000, 0, 480) * MB * 100, Autonomy.ON);
      assertThat(state.low()).isFalse();
    }
  }

  @Test
  void atAnySizeAndRateAWarningPrecedesTheStopAndRoomRemains() {
    SplittableRandom random = new SplittableRandom(60);
    for (int run = 0; run < 200; run++) {
      long total = (500 * MB) << random.nextInt(15);
      long rate = total / random.nextInt(20, 400);
      long free = total * random.nextInt(60, 100) / 100;
      boolean warned = false;
      for (state = SpaceState.NONE; state.stop().isEmpty(); second(total, free, Autonomy.ON)) {
        warned = state.low();
        free -= rate;
        assertThat(free).as("run %d", run).isPositive();
      }
      assertThat(warned).as("run %d", run).isTrue();
    }
  }

  @Test
  void aPauseKeepsWritesStoppedAndTheSettingAllowsThem() {
    state = SpaceState.stopped(reading(TOTAL, 3000 * MB), now);
    second(TOTAL, 3000 * MB, Autonomy.SUSPENDED);
    assertThat(state.stop()).isPresent();
    second(TOTAL, MB, Autonomy.OFF);
    assertThat(state.stop()).isEmpty();
    assertThat(state.low()).isTrue();
  }

  @Test
  void aWarningLastsThroughThePausesOfABurst() {
    long free = 400 * MB;
    boolean warned = false;
    for (int time = 0; free > 120 * MB; time++) {
      free -= time % 8 < 4 ? 16 * MB : 0;
      second(1000 * MB, free, Autonomy.ON);
      warned |= state.low();
      assertThat(state.low() || !warned).as("second %d", time).isTrue();
    }
    assertThat(warned).isTrue();
  }

  @Test
  void theFirstLoadsOfANewVolumeCauseNoWarning() {
    for (int time = 0; time < 3600; time++) {
      second(TOTAL, TOTAL - time * MB * 10, Autonomy.ON);
      assertThat(state.low()).isFalse();
    }
  }
}
