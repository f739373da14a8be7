package dev.regent.simulation.incident;

import dev.regent.simulation.scenario.Step;
import java.util.List;

/**
 * The steps of a simulator scenario that are meant to reproduce one transition, that is, one event
 * from the ledger of a real cluster.
 *
 * @param moment the transition, and its time in the scenario
 * @param steps the steps that cause the transition; none if it follows from other transitions or
 *     cannot be reproduced
 * @param remark why the transition cannot be reproduced exactly; empty if it can
 */
record Cause(Recorded.Moment moment, List<Step> steps, String remark) {
  Cause {
    steps = List.copyOf(steps);
  }

  boolean isUntranslated() {
    return steps.isEmpty() && !remark.isEmpty();
  }
}
