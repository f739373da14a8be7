package dev.regent.agent.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Terminal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WaiterTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);
  private final Terminal terminal =
      new Terminal(System.out, System.err, false, Map.of(), Path.of("/nonexistent"), now::get);

  @Test
  void theWaitEndsAtTheLimitEvenIfTheClockOverflows() {
    Waiter waiter = Waiter.of(terminal, LIMIT).every(Duration.ZERO);

    now.addAndGet(LIMIT.toNanos() - 1);
    assertThat(waiter.pause()).isTrue();
    now.incrementAndGet();
    assertThat(waiter.pause()).isFalse();
    assertThat(waiter.until(() -> false)).isFalse();
  }

  @Test
  void aRestartCountsTheLimitAgain() {
    Waiter waiter = Waiter.of(terminal, LIMIT).every(Duration.ZERO);
    now.addAndGet(LIMIT.toNanos());

    waiter.restart();

    assertThat(waiter.pause()).isTrue();
  }

  @Test
  void aConditionIsCheckedBeforeTheFirstPauseAndBeforeTheLimit() {
    assertThat(Waiter.unlimited().every(Duration.ofHours(1)).until(() -> true)).isTrue();
    assertThat(Waiter.of(terminal, Duration.ZERO).until(() -> true)).isTrue();
  }

  @Test
  void anInterruptEndsTheWaitAndStaysSet() {
    Thread.currentThread().interrupt();

    boolean held = Waiter.unlimited().until(() -> false);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(held).isFalse();
  }
}
