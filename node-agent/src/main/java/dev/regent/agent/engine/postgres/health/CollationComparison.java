package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.health.HostRequirements.Finding;
import dev.regent.agent.engine.postgres.health.HostRequirements.Kind;
import dev.regent.agent.engine.sql.Quote;
import java.util.List;
import java.util.Optional;

/**
 * Compares the collation versions of a standby with those of its primary (A5). A version that is
 * wrong in the same way on both does not count, because a promotion would make nothing worse.
 *
 * @param own this server's findings about collation versions
 * @param primary the primary's findings; empty if it has the versions that the databases record
 */
record CollationComparison(List<Finding> own, List<Finding> primary) {
  private static final int MOST_VERSIONS = 3;

  /** Compares a server that has no primary to ask with the versions that the databases record. */
  static CollationComparison withRecorded(List<Finding> own) {
    return new CollationComparison(recorded(own), List.of());
  }

  Optional<String> warning() {
    List<Finding> here = own.stream().filter(one -> !primary.contains(one)).toList();
    List<Finding> there = primary.stream().filter(one -> !own.contains(one)).toList();
    if (!here.isEmpty()) {
      return Optional.of(
          "This node could not serve clients correctly as the primary.%s Its machine lacks %s."
              .formatted(versionsOfPrimary(there), HostRequirements.describe(here)));
    }
    return Optional.of(recorded(there))
        .filter(found -> !found.isEmpty())
        .map(HostRequirements::describe)
        .map(
            ("This standby has the collation versions that the databases record, but the primary"
                    + " writes with others. The primary's machine lacks %s.")
                ::formatted);
  }

  private static String versionsOfPrimary(List<Finding> found) {
    List<String> versions =
        found.stream()
            .map(Finding::version)
            .filter(version -> !version.isEmpty())
            .distinct()
            .limit(MOST_VERSIONS)
            .toList();
    return versions.isEmpty()
        ? ""
        : " The primary has collation version %s."
            .formatted(Quote.forMessage(String.join(" and ", versions)));
  }

  private static List<Finding> recorded(List<Finding> found) {
    return found.stream().filter(one -> one.kind() == Kind.OTHER_VERSION).toList();
  }
}
