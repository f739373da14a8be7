package dev.regent.controller.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicTest {
  @Test
  void onlyAnInterruptEndsTheRepetition() throws InterruptedException {
    AtomicInteger runs = new AtomicInteger();

    Periodic.start(
            "test",
            Duration.ofMillis(1),
            () -> {
              switch (runs.incrementAndGet()) {
                case 1 -> throw new StackOverflowError();
                case 2 -> throw new IllegalStateException("broken");
                case 3 -> {}
                default -> Thread.currentThread().interrupt();
              }
            })
        .join();

    assertThat(runs).hasValue(4);
  }
}
