package dev.regent.simulation.scenario;

import java.time.Duration;
import java.util.List;

/**
 * One expected outcome of a scenario.
 *
 * @param claim the kind of expectation, which has a form such as {@code NODE is primary within
 *     TIME}
 * @param places the values of the placeholders in that form, in order
 */
public record Expectation(Claim claim, List<String> places) {
  public Expectation {
    places = List.copyOf(places);
  }

  /** Returns the expectation as it is written in a scenario file. */
  public String text() {
    return Sentences.fill(claim.form(), places);
  }

  /** Returns the value of a time placeholder in nanoseconds. */
  public long nanos(int place) {
    return Times.parse(places.get(place)).map(Duration::toNanos).orElseThrow();
  }
}
