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

/**
 * The report of {@code regent lab table}: the outcome of each scenario, simulated and on real
 * hosts.
 */
public final class LabTable {
  private static final String NOT_RUN = "not run";

  private final SortedMap<String, TrialRecord> trials;

  public LabTable(SortedMap<String, TrialRecord> trials) {
    this.trials = new TreeMap<>(trials);
  }

  /** Returns the report on these scenarios, with a section for each group. */
  public String text(List<Scenario> scenarios) {
    StringBuilder text = new StringBuilder(head(scenarios));
    for (ScenarioGroup group : ScenarioGroup.values()) {
      List<Scenario> members = group.of(scenarios);
      if (!members.isEmpty()) {
        text.append(group.introduction()).append(table(members));
      }
    }
    return text.toString();
  }

  private String head(List<Scenario> scenarios) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    scenarios.forEach(scenario -> counts.merge(verdict(scenario), 1, Integer::sum));
    return """
    # Scenario outcomes

    This report shows the outcome of each built-in scenario in the simulator and on real hosts. \
    The real outcomes come from the files that `./regent lab run --json FILE` wrote. \
    [The lab's page](lab.md#why-simulated-and-real-outcomes-differ) explains why the two differ.

    - *outage* is the longest time without an acknowledged write, for clients that write to each \
    data node every 20 ms.
    - *two writable* and *lost* are allowed only after an operator's action, in a paused cluster \
    or in `performance` mode.
    - *disturbed* means that the run was safe, but that the lab got no CPU for %s or longer, so \
    its times prove nothing.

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
    table.append(compares ? " other deployment |" : "").append(" Regent | real hosts |\n");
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
