package dev.regent.config.load;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.protocol.DatabaseName;
import java.util.List;
import java.util.stream.Collectors;

/** The result of reading a configuration file. */
public sealed interface LoadResult {
  /**
   * The settings, which have passed all checks.
   *
   * @param settingsHash the hash of the shared settings as the files have them, before the trust
   *     list is applied; it must be equal on all nodes (L6)
   * @param withDefaultListenAddresses the databases for which the files name no listen-addresses
   */
  record Loaded(
      ClusterSettings cluster,
      LocalSettings local,
      String settingsHash,
      List<DatabaseName> withDefaultListenAddresses)
      implements LoadResult {}

  /**
   * The configuration cannot be used.
   *
   * @param problems the problems, ordered by file and line; at least one and at most 200
   */
  record Invalid(List<ConfigProblem> problems) implements LoadResult {
    public Invalid {
      problems = List.copyOf(problems);
    }

    /** Returns the problems, one on each line. */
    public String message() {
      return problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("\n"));
    }
  }
}
