package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SourceChoiceTest {
  @Test
  void aStandbySwitchesToAnUpstreamThatHasBeenUsableForAWhile() {
    assertThat(after("+++").isThrough()).isFalse();
    assertThat(after("++++").isThrough()).isTrue();
    assertThat(after("+++-+++").isThrough()).as("in a row").isFalse();
  }

  @Test
  void aStandbyLeavesAnUnusableUpstreamSooner() {
    assertThat(after("++++-").isThrough()).isTrue();
    assertThat(after("++++--").isThrough()).isFalse();
    assertThat(after("++++-+-").isThrough()).as("in a row").isTrue();
    assertThat(after("++++--++++").isThrough()).as("and comes back").isTrue();
  }

  private static SourceChoice after(String looks) {
    SourceChoice choice = SourceChoice.PRIMARY;
    for (int i = 0; i < looks.length(); i++) {
      choice = choice.seen(looks.charAt(i) == '+');
    }
    return choice;
  }
}
