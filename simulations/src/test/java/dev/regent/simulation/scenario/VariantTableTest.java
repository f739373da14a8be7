package dev.regent.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VariantTableTest {
  private static final String FILE =
      """
      variants = [
        name   node     at
        early  primary  1s
        late   standby  20s
      ]
      title = "The <node> is off after <at>"
      source = "a test"
      steps = [
        <at>  power off <node>
      ]
      """;

  @TempDir private Path directory;

  @Test
  void eachLineOfTheTableIsAScenario() throws BadScenario, IOException {
    Files.writeString(directory.resolve("mine.conf"), FILE);

    assertThat(Scenarios.find("mine.conf", directory))
        .extracting(Scenario::id, Scenario::title, scenario -> scenario.steps().getFirst().at())
        .containsExactly(
            tuple("early", "The primary is off after 1s", Duration.ofSeconds(1)),
            tuple("late", "The standby is off after 20s", Duration.ofSeconds(20)));
  }

  @Test
  void aWrongWordIsNamedWithItsLineInTheFile() throws IOException {
    Files.writeString(directory.resolve("mine.conf"), FILE.replace("  standby  ", "  nobody  "));

    assertThatThrownBy(() -> Scenarios.find("mine.conf", directory))
        .isInstanceOf(BadScenario.class)
        .hasMessageContaining("mine.conf:9: ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          late   standby  20s | late   standby      | mine.conf:4: late standby
          late   standby      | early  standby      | mine.conf:4: early again
          name   node         | node                | mine.conf:1: no table
          """)
  void aMalformedTableIsRefused(String right, String wrong, String message) throws IOException {
    Files.writeString(directory.resolve("mine.conf"), FILE.replace(right, wrong));

    assertThatThrownBy(() -> Scenarios.find("mine.conf", directory))
        .isInstanceOf(BadScenario.class)
        .hasMessageContaining(message);
  }
}
