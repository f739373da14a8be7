package dev.regent.simulation.scenario;

import java.util.List;

/**
 * The expectations for real hosts, where they differ from those for the simulator. The invariants
 * must hold on real hosts too.
 *
 * @param why the reason for the difference
 * @param expected the expectations that replace the scenario's own
 */
public record RealSettings(String why, List<Expectation> expected) {
  public RealSettings {
    expected = List.copyOf(expected);
  }
}
