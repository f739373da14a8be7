package dev.regent.simulation.play;

import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes steps from a failing scenario until leaving out any further step would make it pass
 * (delta debugging; Zeller and Hildebrandt, 2002).
 */
public final class Shrinking {
  private int runs;

  private Shrinking() {}

  /**
   * The shortest failing scenario that was found.
   *
   * @param runs the number of runs that the search took
   */
  public record Result(Scenario scenario, Play.Outcome outcome, int runs) {}

  /**
   * Shrinks a scenario, which should be one that fails. This is not checked: a passing scenario
   * also loses steps if it fails without them.
   */
  public static Result of(Scenario scenario) {
    return new Shrinking().shrink(scenario);
  }

  private Result shrink(Scenario scenario) {
    List<Step> steps = scenario.steps();
    int chunk = Math.max(1, steps.size() / 2);
    while (chunk > 0 && !steps.isEmpty()) {
      List<Step> fewer = without(scenario, steps, chunk);
      boolean done = fewer.size() == steps.size();
      steps = fewer;
      chunk = done ? chunk / 2 : Math.min(chunk, Math.max(1, steps.size() / 2));
    }
    Scenario shortest = scenario.with(steps);
    return new Result(shortest, Play.run(shortest), runs);
  }

  /** Removes every chunk of this length without which the scenario still fails. */
  private List<Step> without(Scenario scenario, List<Step> steps, int chunk) {
    List<Step> kept = List.copyOf(steps);
    int from = 0;
    while (from < kept.size()) {
      List<Step> fewer = new ArrayList<>(kept.subList(0, from));
      fewer.addAll(kept.subList(Math.min(kept.size(), from + chunk), kept.size()));
      if (fails(scenario.with(fewer))) {
        kept = List.copyOf(fewer);
      } else {
        from += chunk;
      }
    }
    return kept;
  }

  private boolean fails(Scenario scenario) {
    runs++;
    return !Play.run(scenario).passed();
  }
}
