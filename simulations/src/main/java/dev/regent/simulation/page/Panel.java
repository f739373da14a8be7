package dev.regent.simulation.page;

import dev.regent.simulation.scenario.Judge;
import dev.regent.simulation.scenario.Recording;
import java.util.List;

/**
 * One run of a scenario, as it is shown on a page.
 *
 * @param name what controlled the cluster in this run: Regent, or the model of another deployment,
 *     such as Patroni
 * @param verdict the verdict in a few words
 * @param good whether the run went as expected
 * @param findings for each of the scenario's expectations, whether the run met it
 * @param troubles other problems, each as lines of text
 */
public record Panel(
    String name,
    String verdict,
    boolean good,
    Recording recording,
    List<Judge.Finding> findings,
    List<String> troubles) {
  public Panel {
    findings = List.copyOf(findings);
    troubles = List.copyOf(troubles);
  }
}
