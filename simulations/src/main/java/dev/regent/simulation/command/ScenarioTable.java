package dev.regent.simulation.command;

import dev.regent.simulation.play.Play;
import dev.regent.simulation.scenario.Judge;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.SchemeSettings;
import dev.regent.simulation.scenario.Times;
import dev.regent.simulation.scheme.Schemes;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints a Markdown table of scenarios with their outcomes on Regent and on the simulator's models
 * of other deployments, such as keepalived or Patroni.
 */
public final class ScenarioTable {
  private ScenarioTable() {}

  /**
   * The contents of one scenario's row.
   *
   * @param scheme the outcome on the model of another deployment; empty if the scenario names no
   *     model
   * @param regent the outcome with Regent
   * @param passed whether both outcomes are as the scenario's file expects
   * @param recording the recording of Regent's run
   */
  public record Outcomes(String scheme, String regent, boolean passed, Recording recording) {
    /**
     * Runs the scenario with Regent, and also on the model of another deployment if the scenario
     * names one.
     */
    public static Outcomes of(Scenario scenario) {
      Play.Outcome outcome = Play.run(scenario);
      Cell scheme =
          scenario.scheme().map(it -> underScheme(scenario, it)).orElse(new Cell("", true));
      return new Outcomes(
          scheme.text(),
          "%s; outage %s"
              .formatted(outcome.passed() ? "passed" : "FAILED", outage(outcome.recording())),
          outcome.passed() && scheme.passed(),
          outcome.recording());
    }
  }

  /** Prints the table, and returns true if every run went as its file expects. */
  static boolean print(List<Scenario> scenarios, PrintStream out) {
    out.println("| scenario | what happens | other deployment | Regent |");
    out.println("|---|---|---|---|");
    boolean passed = true;
    for (Scenario scenario : scenarios) {
      Outcomes outcomes = Outcomes.of(scenario);
      passed &= outcomes.passed();
      out.printf(
          "| `%s` | %s | %s | %s |%n",
          scenario.id(), scenario.title(), outcomes.scheme(), outcomes.regent());
    }
    return passed;
  }

  /** One cell of the table. */
  private record Cell(String text, boolean passed) {}

  private static Cell underScheme(Scenario scenario, SchemeSettings settings) {
    Recording recording = Schemes.run(scenario);
    List<Judge.Finding> findings = Judge.judge(recording, settings.expected());
    String text =
        findings.stream()
            .map(finding -> finding.expectation().text() + (finding.met() ? "" : " (NOT shown)"))
            .collect(Collectors.joining("; "));
    return new Cell(
        "%s: %s; outage %s".formatted(settings.model(), text, outage(recording)),
        findings.stream().allMatch(Judge.Finding::met));
  }

  private static String outage(Recording recording) {
    return Times.text(Duration.ofNanos(recording.longestSilence().length()));
  }
}
