package dev.regent.simulation.scenario;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The model of another deployment to run a scenario on, such as Patroni, with its settings and the
 * outcome that is expected there.
 *
 * @param model the name of the model
 * @param settings the model's settings by their dotted keys; the model rejects unknown keys
 * @param expected the expectations for the run on this model
 */
public record SchemeSettings(
    String model, SortedMap<String, String> settings, List<Expectation> expected) {
  public SchemeSettings {
    settings = new TreeMap<>(settings);
    expected = List.copyOf(expected);
  }
}
