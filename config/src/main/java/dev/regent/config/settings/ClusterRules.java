package dev.regent.config.settings;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks a cluster's shared settings. The cluster must have a database, and must satisfy {@link
 * AddressRules}, {@link DatabaseRules}, {@link TimingRules} and, if it is secured, {@link
 * SecurityRules}.
 */
public final class ClusterRules {
  private ClusterRules() {}

  /** The timings of a cluster's lease and of its elections. */
  public record Clockwork(LeaseTimings lease, ElectionTimings election) {}

  /** Returns all violations. If there are none, {@link ClusterSettings} can be created. */
  public static List<Violation> violations(
      List<NodeSettings> nodes,
      List<DatabaseSettings> databases,
      Clockwork clockwork,
      Optional<ClusterSecurity> security) {
    return Stream.of(
            AddressRules.violations(nodes, databases, security.isPresent()),
            misspelledZones(nodes),
            atLeastOneDatabase(databases),
            databases.stream()
                .flatMap(database -> DatabaseRules.violations(database, nodes).stream())
                .toList(),
            TimingRules.violations(clockwork, databases),
            security.map(keys -> SecurityRules.violations(nodes, keys)).orElse(List.of()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Violation> misspelledZones(List<NodeSettings> nodes) {
    for (NodeSettings first : nodes) {
      for (NodeSettings node : nodes) {
        if (node.zone().flatMap(zone -> first.zone().filter(zone::isOtherSpellingOf)).isPresent()) {
          return List.of(
              new Violation(
                  List.of(Keys.node(node.id(), "zone"), Keys.node(first.id(), "zone")),
                  "%s and %s look like two spellings of one zone"
                      .formatted(node.zone().orElseThrow(), first.zone().orElseThrow()),
                  "the same name, or names that differ in more than case, punctuation and leading"
                      + " zeros"));
        }
      }
    }
    return List.of();
  }

  private static List<Violation> atLeastOneDatabase(List<DatabaseSettings> databases) {
    return databases.isEmpty()
        ? List.of(new Violation(List.of(Keys.DATABASES), "no database", "at least one database"))
        : List.of();
  }

  /**
   * Checks the number of voters and of standbys that a new cluster needs. This is separate from
   * {@link #violations}, because a running cluster can shrink below those numbers. For example,
   * {@code regent recover} continues a cluster on a single surviving node.
   */
  public static List<Violation> ofSize(List<DatabaseSettings> databases) {
    return databases.stream().flatMap(DatabaseRules::ofSize).toList();
  }
}
