package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.command.ScenarioTable;
import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.scenario.RealSettings;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The text of docs/scenarios.md: what came of each scenario, simulated and on real hosts. */
public final class LabTable {
  private static final String NOT_RUN = "not run";

  private final SortedMap<String, TrialRecord> trials;

  public LabTable(SortedMap<String, TrialRecord> trials) {
    this.trials = new TreeMap<>(trials);
  }

  /** The whole document, over these scenarios: a section for each family, in their order. */
  public String text(List<Scenario> scenarios) {
    StringBuilder text = new StringBuilder(head(scenarios));
    for (ScenarioGroup family : ScenarioGroup.values()) {
      List<Scenario> members = family.of(scenarios);
      if (!members.isEmpty()) {
        text.append(family.introduction()).append(table(members));
      }
    }
    return text.toString();
  }

  private String head(List<Scenario> scenarios) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    scenarios.forEach(scenario -> counts.merge(verdict(scenario), 1, Integer::sum));
    return """
    # Scenarios

    The incidents that come with Regent, and what came of them: simulated, and on real hosts. \
    Play one with `./regent simulate ID`, or as root with `./regent lab run ID`; write your own \
    as [simulator.md](simulator.md#scenario-files) says.

    Made by `./regent lab table docs/lab-trials.json > docs/scenarios.md`, which plays them anew \
    and takes the real outcomes from what `./regent lab run --all --json FILE` wrote. \
    [lab.md](lab.md#why-simulated-and-real-outcomes-differ) says why the two differ.

    - *outage*: the longest time without an acknowledged write, of clients that write beside each \
    data node every 20 ms
    - *two writable*, *lost*: only where a person, a pause or the mode `performance` allows it
    - *disturbed*: nothing lost, never two primaries, all well in the end, but the machine gave \
    the lab no processor for %s or longer: it proves nothing about time

    %d scenarios, on real hosts: %s.
    """
        .formatted(
            Times.text(StallDetector.LONG),
            scenarios.size(),
            String.join(
                ", ",
                counts.entrySet().stream()
                    .map(each -> each.getValue() + " " + each.getKey())
                    .toList()));
  }

  private String table(List<Scenario> scenarios) {
    boolean compares = scenarios.stream().anyMatch(scenario -> scenario.scheme().isPresent());
    StringBuilder table = new StringBuilder("| scenario | what happens |");
    table.append(compares ? " its document's scheme |" : "").append(" Regent | real hosts |\n");
    table.append("|---|---|---|---|").append(compares ? "---|\n" : "\n");
    for (Scenario scenario : scenarios) {
      ScenarioTable.Outcomes simulated = ScenarioTable.Outcomes.of(scenario);
      table.append("| `%s` | %s |".formatted(scenario.id(), scenario.title()));
      table.append(compares ? " %s |".formatted(simulated.scheme()) : "");
      table.append(" %s | ".formatted(simulated.regent()));
      table.append(real(scenario, Summary.of(simulated.recording()))).append(" |\n");
    }
    return table.toString();
  }

  private Optional<TrialRecord> trial(Scenario scenario) {
    return Optional.ofNullable(trials.get(scenario.id()))
        .filter(it -> !it.verdict().equals(TrialRecord.SKIPPED));
  }

  private String verdict(Scenario scenario) {
    return LabSteps.obstacle(scenario).isPresent()
        ? TrialRecord.SKIPPED
        : trial(scenario).map(TrialRecord::verdict).orElse(NOT_RUN);
  }

  private String real(Scenario scenario, Summary simulated) {
    return LabSteps.obstacle(scenario)
        .map(why -> TrialRecord.SKIPPED + ": " + why)
        .or(() -> trial(scenario).map(trial -> ran(scenario, simulated, trial)))
        .orElse(NOT_RUN);
  }

  private static String ran(Scenario scenario, Summary simulated, TrialRecord trial) {
    List<String> said = new ArrayList<>();
    said.add(trial.verdict().equals("failed") ? "FAILED" : trial.verdict());
    trial.real().ifPresent(real -> said.addAll(seen(real, simulated)));
    scenario.real().map(RealSettings::why).ifPresent(said::add);
    if (!trial.why().isEmpty()) {
      said.add(trial.why());
    }
    return String.join("; ", said).replace("|", "\\|").replace('\n', ' ');
  }

  private static List<String> seen(Summary real, Summary simulated) {
    List<String> seen = new ArrayList<>();
    seen.add("outage " + time(real.outageMs()));
    if (real.twoWritableMs() > 0) {
      seen.add("two writable for " + time(real.twoWritableMs()));
    }
    if (real.lost() != 0) {
      seen.add(real.lost() > 0 ? real.lost() + " writes lost" : "lost writes not counted");
    }
    if (!real.vip().equals(simulated.vip())) {
      seen.add("VIP on another node");
    }
    return seen;
  }

  private static String time(long millis) {
    return Times.text(Duration.ofMillis(millis));
  }
}
