package dev.regent.controller.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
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
                case 3 -> new scala.util.Failure<>(new TimeoutException("undeclared")).get();
                case 4 -> {}
                default -> Thread.currentThread().interrupt();
              }
            })
        .join();

    assertThat(runs).hasValue(5);
  }

  @Test
  void aTaskIsNamedFromItsThirdFailureUntilItSucceeds() throws InterruptedException {
    List<Boolean> named = new ArrayList<>();

    Periodic.start(
            "unwell",
            Duration.ofMillis(1),
            () -> {
              named.add(Periodic.failingFor(Duration.ZERO).contains("unwell"));
              if (named.size() <= 3) {
                throw new IllegalStateException("broken");
              } else if (named.size() == 5) {
                Thread.currentThread().interrupt();
              }
            })
        .join();

    assertThat(named).containsExactly(false, false, false, true, false);
  }
}
