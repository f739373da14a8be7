package dev.regent.simulation.search;

import java.util.List;
import java.util.Optional;

/**
 * The result of a search.
 *
 * @param states the number of distinct states that were reached
 * @param transitions the number of steps that were taken. The searches of the ledger and the lease
 *     do not count steps that change nothing.
 * @param depth the number of steps from the initial state to the last state that was reached
 * @param complete whether every state within the bounds was visited; false if the search stopped at
 *     a violation or at the maximum number of states
 * @param trace the shortest path to a violation, if there is one
 */
public record SearchOutcome(
    long states, long transitions, int depth, boolean complete, Optional<Trace> trace) {

  /** A shortest path to a violation: the steps, and the invariant that they broke. */
  public record Trace(List<String> steps, String violation) {
    /** Formats the trace with one line for each step. */
    public String text() {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < steps.size(); i++) {
        text.append("%3d  %s%n".formatted(i + 1, steps.get(i)));
      }
      return text.append("==>  ").append(violation).toString();
    }
  }

  /** Formats the figures as one line. */
  public String summary() {
    String found = trace.isPresent() ? "VIOLATION" : complete ? "all states" : "not all states";
    return "%,d states, %,d transitions, depth %d: %s".formatted(states, transitions, depth, found);
  }
}
