package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.play.Play;
import dev.regent.simulation.play.TimelineText;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Times;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the simulator's scenarios in labs, which are real clusters in network namespaces. Scenarios
 * that need the same nodes and settings ({@link ClusterShape}) share a lab, as long as it stays
 * healthy and none of them changes its nodes, voters, mode or profile.
 */
public final class LabRuns {
  private final LabSetup site;
  private final Screen screen;
  private final boolean isTold;
  private final Optional<TrialFile> file;
  private final List<ScenarioOutcomes> trials = new ArrayList<>();

  /**
   * Creates a runner that prints to the given screen.
   *
   * @param isTold whether to print the timeline of scenarios that passed, too
   * @param file the file to which each result is appended when its scenario ends
   */
  public LabRuns(LabSetup site, Screen screen, boolean isTold, Optional<TrialFile> file) {
    this.site = site;
    this.screen = screen;
    this.isTold = isTold;
    this.file = file;
  }

  /** Runs all scenarios, and prints a row of the table as each one ends. */
  public List<ScenarioOutcomes> run(List<Scenario> scenarios) throws IOException {
    screen.print(ScenarioOutcomes.header());
    Map<ClusterShape, List<Scenario>> byShape = new LinkedHashMap<>();
    for (Scenario scenario : scenarios) {
      Optional<String> obstacle = LabSteps.obstacle(scenario);
      if (obstacle.isPresent()) {
        ended(scenario, new ScenarioOutcomes.Skipped(obstacle.get()));
      } else {
        byShape
            .computeIfAbsent(ClusterShape.of(scenario), shape -> new ArrayList<>())
            .add(scenario);
      }
    }
    for (Map.Entry<ClusterShape, List<Scenario>> group : byShape.entrySet()) {
      List<Scenario> left = group.getValue();
      while (!left.isEmpty()) {
        List<Scenario> next = left;
        left = Lab.with(site, group.getKey(), lab -> runOn(lab, next));
      }
    }
    return List.copyOf(trials);
  }

  /** Runs scenarios until the lab can no longer be reused, and returns the remaining ones. */
  private List<Scenario> runOn(Lab lab, List<Scenario> scenarios) {
    AcknowledgedRows promised = new AcknowledgedRows();
    for (int number = 0; number < scenarios.size(); number++) {
      Scenario scenario = scenarios.get(number);
      screen.status("%s ...".formatted(scenario.id()));
      boolean isWell = false;
      try {
        LabOutcome outcome = ScenarioRun.run(scenario, lab, promised, number + 1);
        isWell =
            outcome.measures().redundantAfter().isPresent() && !LabSteps.changesCluster(scenario);
        ended(scenario, new ScenarioOutcomes.Ran(outcome));
      } catch (DrillFailed failed) {
        ended(scenario, new ScenarioOutcomes.Broken(failed.what()));
      }
      if (trials.getLast().failed()) {
        keepLogs(lab, scenario);
      }
      if (!isWell) {
        return scenarios.subList(number + 1, scenarios.size());
      }
    }
    return List.of();
  }

  /**
   * Copies the logs out of the lab's directory, because the next scenario may need a new lab, and
   * creating one deletes that directory's files.
   */
  private void keepLogs(Lab lab, Scenario scenario) {
    lab.keepFiles();
    Path logs = site.keepLogs(lab.cluster().plan().root(), scenario.id());
    screen.say(
        "the logs are kept in %s, and until the next lab all files in %s"
            .formatted(logs, lab.cluster().plan().root()));
  }

  private void ended(Scenario scenario, ScenarioOutcomes.Real real) {
    ScenarioOutcomes trial = new ScenarioOutcomes(scenario, Play.run(scenario), real);
    trials.add(trial);
    screen.print(trial.line() + "\n");
    file.ifPresent(it -> keep(it, trial));
    boolean isWrong = trial.failed() || trial.disturbed();
    if (real instanceof ScenarioOutcomes.Ran(LabOutcome outcome) && (isWrong || isTold)) {
      explain(outcome);
    }
  }

  private static void keep(TrialFile file, ScenarioOutcomes trial) {
    try {
      file.append(TrialRecord.of(trial));
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write " + file.path(), failed);
    }
  }

  private void explain(LabOutcome outcome) {
    screen.say("%s on real hosts:".formatted(outcome.scenario().id()));
    screen.lines(TimelineText.of(outcome.recording()));
    screen.lines(TimelineText.of(outcome.findings()));
    outcome.unsettled().ifPresent(missing -> screen.say("not healthy after 90 s: " + missing));
    outcome.recording().broken().ifPresent(screen::say);
    screen.say(
        "this process waited up to %s for a CPU"
            .formatted(Times.text(outcome.measures().standstill())));
    screen.say("the VIP's holders, as a client saw them: " + outcome.measures().vipHolders());
  }
}
