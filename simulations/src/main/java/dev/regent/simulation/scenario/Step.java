package dev.regent.simulation.scenario;

import java.time.Duration;
import java.util.List;

/**
 * One timed step of a scenario.
 *
 * @param at the time since the start of the scenario, which is when the cluster has a primary that
 *     every standby follows, or, with {@code start = cold}, when the nodes are powered on
 * @param verb the kind of step, which has a form such as {@code cut NODE -> NODE}
 * @param places the values of the placeholders in that form, in order
 */
public record Step(Duration at, StepVerb verb, List<String> places) {
  public Step {
    places = List.copyOf(places);
  }

  /** Returns the step as it is written in a scenario file, without the time. */
  public String text() {
    return Sentences.fill(verb.form(), places);
  }

  /** Returns the step as a line of a scenario file. */
  public String line() {
    return "%-7s %s".formatted(Times.text(at), text());
  }
}
