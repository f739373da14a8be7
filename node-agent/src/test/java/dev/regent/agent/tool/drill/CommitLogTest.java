package dev.regent.agent.tool.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitLogTest {
  private final CommitLog log = new CommitLog(0);

  @Test
  void theOutageStartsAtTheLastCommitBeforeTheFault() {
    log.committed(1, 5000);
    log.reset();
    log.failed();
    log.failed();
    log.committed(3, 5900);
    log.committed(4, 5920);

    assertThat(log.outage()).isEqualTo(Duration.ofNanos(900));
    assertThat(log.errors()).isEqualTo(2);
    assertThat(log.acknowledged().stream()).containsExactly(1, 3, 4);
  }

  @Test
  void aCommitBeforeTheFaultTakesEffectIsNoRecovery() {
    log.committed(1, 20);
    assertThat(log.hasRecovered()).isFalse();
    log.failed();
    assertThat(log.hasRecovered()).isFalse();
    log.committed(3, 60);
    assertThat(log.hasRecovered()).isTrue();
  }
}
