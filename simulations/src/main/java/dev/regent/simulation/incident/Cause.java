package dev.regent.simulation.incident;

import dev.regent.simulation.scenario.Step;
import java.util.List;

/**
 * The translation of one recorded transition.
 *
 * @param steps the steps that cause it; none if it follows from other transitions
 * @param remark why it has no exact translation; empty if it has one
 */
record Cause(Recorded.Moment moment, List<Step> steps, String remark) {
  Cause {
    steps = List.copyOf(steps);
  }

  boolean isUntranslated() {
    return steps.isEmpty() && !remark.isEmpty();
  }
}
