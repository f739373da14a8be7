package dev.regent.agent.cli.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplacementWaitTest {
  @ParameterizedTest
  @CsvSource({
    "b is drained, true",
    "no other node may become the primary, true",
    "standby c is silent, true",
    "standby b is in maintenance, true",
    "standby b is silent; b is drained, false",
    "the primary b is silent; c is drained, false",
    "the primary b is silent; standby c is silent, false",
    "no primary is serving under automatic failover, false"
  })
  void theWaitEndsWhenWaitingCannotMakeTheClusterRedundant(String reasons, boolean ends) {
    assertThat(ReplacementWait.isFinished("b", List.of(reasons.split("; ", -1)))).isEqualTo(ends);
  }
}
