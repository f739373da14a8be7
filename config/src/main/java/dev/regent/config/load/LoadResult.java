package dev.regent.config.load;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.local.LocalSettings;
import java.util.List;
import java.util.stream.Collectors;

/** What came of reading a configuration file. */
public sealed interface LoadResult {
  /**
   * All settings, and all relations between them hold.
   *
   * @param settingsHash the hash of the shared files, without the trust list; it must be equal on
   *     all nodes (L6)
   */
  record Loaded(ClusterSettings cell, LocalSettings local, String settingsHash)
      implements LoadResult {}

  /**
   * Nothing can be used.
   *
   * @param problems all of them, by file and line; at least one
   */
  record Invalid(List<ConfigProblem> problems) implements LoadResult {
    public Invalid {
      problems = List.copyOf(problems);
    }

    /** One problem per line. */
    public String message() {
      return problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("\n"));
    }
  }
}
