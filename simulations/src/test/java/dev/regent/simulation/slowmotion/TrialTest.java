package dev.regent.simulation.slowmotion;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrialTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aSeedRunsEveryPairAndTheRegressions(long seed) {
    List<Trial> trials = Trial.selected(seed, new Properties());

    assertThat(trials).hasSize(86).containsAll(Trial.REGRESSIONS);
    assertThat(trials.stream().map(trial -> List.of(trial.step(), trial.fault())).distinct())
        .hasSize(84);
    assertThat(trials).isNotEqualTo(Trial.selected(seed + 1, new Properties()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theArgumentsOfATrialSelectOnlyThatTrialUnderAnotherSeed(long seed) {
    for (Trial trial : Trial.selected(seed, new Properties())) {
      Properties properties = new Properties();
      for (String argument : trial.arguments().split(" ", -1)) {
        String[] parts = argument.substring("-D".length()).split("=", 2);
        properties.setProperty(parts[0], parts[1]);
      }

      assertThat(Trial.selected(0, properties)).containsExactly(trial);
    }
  }
}
