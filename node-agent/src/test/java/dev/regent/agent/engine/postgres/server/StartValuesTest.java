package dev.regent.agent.engine.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StartValuesTest {
  private static final String WARNING = "LOG:  skipping missing configuration file \"x\"\n";

  @Test
  void theValueIsTheLastLineAlsoWhenItIsEmpty() {
    assertThat(StartValues.valueIn("100\n")).isEqualTo("100");
    assertThat(StartValues.valueIn(WARNING + "100\n")).isEqualTo("100");
    assertThat(StartValues.valueIn("\n")).isEmpty();
    assertThat(StartValues.valueIn(WARNING + "\n")).isEmpty();
  }
}
