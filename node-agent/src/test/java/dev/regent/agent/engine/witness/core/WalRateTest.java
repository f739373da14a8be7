package dev.regent.agent.engine.witness.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WalRateTest {
  private static final WalRate FIRST = WalRate.unknown(second(0)).seen(megabytes(100), second(0));

  @Test
  void aRateHoldsUntilItsWindowHasPassed() {
    WalRate rate = FIRST.seen(megabytes(101), second(2));

    assertThat(rate.seen(megabytes(101), second(3))).isEqualTo(rate);
    assertThat(rate.seen(megabytes(101), second(4)).bytesPerSecond()).isZero();
  }

  @Test
  void aPrimaryStaysBusyThroughAShortLull() {
    assertThat(FIRST.isBusy()).as("the first reading is no rate").isFalse();

    WalRate rate = FIRST.seen(megabytes(101), second(2));
    assertThat(rate.isBusy()).isTrue();
    WalRate quiet = rate.seen(megabytes(101), second(10));
    assertThat(quiet.isBusy()).isTrue();
    assertThat(quiet.seen(megabytes(101), second(12)).isBusy()).isFalse();
  }

  @Test
  void onlyAModerateRateIsSentInBursts() {
    WalRate moderate = FIRST.seen(megabytes(101), second(2));
    WalRate high = FIRST.seen(megabytes(110), second(2));

    assertThat(moderate.needsBurst(megabytes(100), megabytes(101))).isFalse();
    assertThat(moderate.needsBurst(megabytes(100), megabytes(102))).isTrue();
    assertThat(high.needsBurst(megabytes(100), megabytes(110))).isFalse();
  }

  private static Lsn megabytes(long count) {
    return new Lsn(count << 20);
  }

  private static MonotonicTime second(int count) {
    return new MonotonicTime(Duration.ofSeconds(count).toNanos());
  }
}
