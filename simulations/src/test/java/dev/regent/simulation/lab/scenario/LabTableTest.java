package dev.regent.simulation.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.scenario.BadScenario;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabTableTest {
  private static final Summary SIMULATED = new Summary(3_900, 0, 0, "standby");
  @TempDir Path directory;

  @Test
  void theLastLineAboutAScenarioCounts() throws IOException {
    TrialFile file = new TrialFile(directory.resolve("out.json"));
    assertThat(file.read()).isEmpty();
    file.append(trial("P-primary-alone", "failed"));
    file.append(trial("P-primary-alone", "passed"));
    TrialRecord skipped =
        new TrialRecord(
            "P-lies", "skipped", "no lies", SIMULATED, Optional.empty(), Optional.empty());
    file.append(skipped);
    assertThat(file.read())
        .containsOnlyKeys("P-lies", "P-primary-alone")
        .containsEntry("P-lies", skipped)
        .containsEntry("P-primary-alone", trial("P-primary-alone", "passed"));
  }

  @Test
  void aStrangeLineIsToldByItsPlace() throws IOException {
    TrialFile file = new TrialFile(directory.resolve("out.json"));
    file.append(trial("P-primary-alone", "passed"));
    Files.writeString(file.path(), Files.readString(file.path()) + "{\"half\n");
    assertThatThrownBy(file::read)
        .isInstanceOf(CannotStart.class)
        .hasMessageContaining("out.json:2: not a line from regent lab run --json");
  }

  @Test
  void everyScenarioStandsInTheTableOnce() throws BadScenario, IOException {
    TreeMap<String, TrialRecord> trials = new TreeMap<>();
    trials.put("P-primary-alone", trial("P-primary-alone", "disturbed"));
    trials.put("P-standby-alone", trial("P-standby-alone", "failed"));
    String text =
        new LabTable(trials)
            .text(
                scenarios(
                    "D002-power-off",
                    "P-primary-alone",
                    "P-standby-alone",
                    "P-lies",
                    "P-witness-alone"));
    assertThat(text)
        .contains("5 scenarios, on real hosts: 1 disturbed, 1 failed, 2 not run, 1 skipped.")
        .containsPattern(
            "\\| `P-primary-alone` \\| .+ \\| passed; outage [34]\\.\\d+s \\| disturbed; outage"
                + " 5\\.2s; VIP on")
        .contains("| FAILED; outage 5.2s; late |")
        .contains("| skipped: Akka's real view of reachability cannot be falsified |")
        .containsPattern("`P-witness-alone` .+ \\| not run \\|")
        .containsSubsequence(
            "## P: ",
            "| scenario | what happens | Regent | real hosts |",
            "## D: ",
            "| scenario | what happens | other deployment | Regent | real hosts |",
            "`D002-power-off`")
        .doesNotContain("## Others");
  }

  @Test
  void aDifferenceThatIsExpectedIsExplained() throws BadScenario, IOException {
    String id = "peers-16-two-daemons";
    TreeMap<String, TrialRecord> trials = new TreeMap<>();
    trials.put(id, trial(id, "passed"));
    assertThat(new LabTable(trials).text(scenarios(id)))
        .contains("| passed; outage 5.2s", "a real daemon takes");
  }

  @Test
  void everyScenarioThatComesWithRegentIsInAGroup() throws BadScenario {
    assertThat(ScenarioGroup.OTHERS.of(Scenarios.all())).isEmpty();
  }

  private static TrialRecord trial(String id, String verdict) {
    return new TrialRecord(
        id,
        verdict,
        "late",
        SIMULATED,
        Optional.of(new Summary(5_200, 0, 0, "primary")),
        Optional.of(new TrialRecord.Probes(1, 2, 3, 4, Optional.of(5L))));
  }

  private static List<Scenario> scenarios(String... ids) throws BadScenario, IOException {
    List<Scenario> scenarios = new ArrayList<>();
    for (String id : ids) {
      scenarios.addAll(Scenarios.find(id, Path.of("")));
    }
    return scenarios;
  }
}
