package dev.regent.config.settings;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The relations of a cell: {@link AddressRules}, {@link DatabaseRules}, {@link TimingRules} and, in
 * a secured one, {@link SecurityRules}; and that it has a database.
 */
public final class ClusterRules {
  private ClusterRules() {}

  /** The two clockworks of a cell. */
  public record Clockwork(LeaseTimings lease, ElectionTimings election) {}

  /** All relations that do not hold; none means that {@link ClusterSettings} can be made. */
  public static List<Violation> violations(
      List<NodeSettings> nodes,
      List<DatabaseSettings> databases,
      Clockwork clockwork,
      Optional<ClusterSecurity> security) {
    return Stream.of(
            AddressRules.violations(nodes, databases, security.isPresent()),
            atLeastOneDatabase(databases),
            databases.stream()
                .flatMap(database -> DatabaseRules.violations(database, nodes).stream())
                .toList(),
            TimingRules.violations(clockwork, databases),
            security.map(keys -> SecurityRules.violations(nodes, keys)).orElse(List.of()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Violation> atLeastOneDatabase(List<DatabaseSettings> databases) {
    return databases.isEmpty()
        ? List.of(new Violation(List.of(Keys.DATABASES), "no database", "at least one database"))
        : List.of();
  }

  /** Checks what a new cluster needs. A running one can shrink below that, as after a recovery. */
  public static List<Violation> ofSize(List<DatabaseSettings> databases) {
    return databases.stream().flatMap(DatabaseRules::ofSize).toList();
  }
}
