package dev.regent.simulation.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.scenario.BadScenario;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks docs/scenarios.md against the scenario files. {@code -Dregent.docs.write} updates it. */
class ScenarioPageTest {
  private static final Path PAGE = Path.of("../docs/scenarios.md");
  private static final String INTRODUCTION =
      """
      # Scenarios

      This page lists the failure scenarios that come with Regent. `./regent simulate ID` runs one \
      in [the simulator](simulator.md), and `./regent lab run ID` runs it on real hosts in \
      [the lab](lab.md), unless it needs [a fault that the lab lacks](lab.md#limits). You can also \
      [write your own](simulator.md#scenario-files).

      `./regent test` runs every scenario in the simulator, and `./regent simulate --all --table` \
      prints the outcomes.

      Unless a scenario sets `cluster.guards-renew`, only the daemons renew the lease, as behind a \
      firewall that drops UDP. A frozen daemon then costs the primary its lease, which it \
      [normally does not](operations/profiles.md#renewal-without-the-daemon).
      """;

  @Test
  void thePageListsEveryScenario() throws BadScenario, IOException {
    String expected = page(Scenarios.all());
    if (Boolean.getBoolean("regent.docs.write")) {
      Files.writeString(PAGE, expected);
    }

    assertThat(Files.readString(PAGE))
        .as("to update the page: ./regent test -Dtest=ScenarioPageTest -Dregent.docs.write")
        .isEqualTo(expected);
  }

  private static String page(List<Scenario> scenarios) {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (ScenarioGroup group : ScenarioGroup.values()) {
      List<Scenario> members = group.of(scenarios);
      if (!members.isEmpty()) {
        page.append(group.introduction()).append("| Scenario | What happens |\n|---|---|\n");
        members.forEach(one -> page.append("| `%s` | %s |\n".formatted(one.id(), one.title())));
      }
    }
    return page.toString();
  }
}
