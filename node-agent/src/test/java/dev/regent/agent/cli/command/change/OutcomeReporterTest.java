package dev.regent.agent.cli.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutcomeReporterTest {
  @Test
  void theDurationEndsTheFirstLineAndNotACommandBelowIt() {
    Duration elapsed = Duration.ofMillis(2500);

    assertThat(OutcomeReporter.withDuration("restored", elapsed)).isEqualTo("restored (2.5 s)");
    assertThat(OutcomeReporter.withDuration("restored\nregent restore --discard", elapsed))
        .isEqualTo("restored (2.5 s)\nregent restore --discard");
  }
}
