package dev.regent.agent.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("V5: a preempted thread does not see a jump of the wall clock")
class ClockReadingTest {
  private static final Duration PREEMPTION = Duration.ofSeconds(1);

  private Duration elapsed = Duration.ZERO;
  private int reads;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void bothClocksShowTheSameMomentWhicheverReadIsDelayed(int delayed) {
    ClockReading reading = take(read -> read == delayed);

    assertThat(reading.wall()).isEqualTo(Instant.EPOCH.plusNanos(reading.boot().nanos()));
  }

  @Test
  void aThreadThatIsAlwaysPreemptedGetsTheLatestBootTime() {
    ClockReading reading = take(_ -> true);

    assertThat(reading.boot()).isEqualTo(MonotonicTime.ZERO.plus(elapsed));
  }

  private ClockReading take(IntPredicate isDelayed) {
    Supplier<Duration> time =
        () -> {
          if (isDelayed.test(++reads)) {
            elapsed = elapsed.plus(PREEMPTION);
          }
          return elapsed;
        };
    return ClockReading.take(
        () -> MonotonicTime.ZERO.plus(time.get()), () -> Instant.EPOCH.plus(time.get()));
  }
}
