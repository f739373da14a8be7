package dev.regent.config.settings.check;

import dev.regent.config.settings.ClusterRules;
import dev.regent.config.settings.local.LocalRules;
import dev.regent.config.settings.timing.LeaseTimingRules;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown by the constructor of a settings record whose values contradict each other.
 *
 * <p>The loader applies the same rules first ({@link LeaseTimingRules}, {@link ClusterRules} and
 * {@link LocalRules}), and reports every violation at its place in the file. The records check
 * again because tests and the simulator create settings without the loader.
 */
public final class InvalidSettings extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private InvalidSettings(List<Violation> violations) {
    super(violations.stream().map(Violation::toString).collect(Collectors.joining("\n")));
  }

  /**
   * Returns normally if there is no violation.
   *
   * @throws InvalidSettings with all violations, if there are any
   */
  public static void throwIfAny(List<Violation> violations) {
    if (!violations.isEmpty()) {
      throw new InvalidSettings(violations);
    }
  }
}
