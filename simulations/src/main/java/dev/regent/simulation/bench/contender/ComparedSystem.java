package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.hosts.LabHosts;
import java.util.Optional;
import java.util.SortedMap;

/**
 * One entry of the comparison: a product with its settings.
 *
 * @param serverSettings the settings of its PostgreSQL servers
 */
public record ComparedSystem(
    Product product, Level level, Replicated mode, SortedMap<String, String> serverSettings) {

  /**
   * Creates an entry whose servers have the benchmark's usual settings, {@link
   * LabHosts#serverSettings}.
   */
  public ComparedSystem(Product product, Level level, Replicated mode) {
    this(product, level, mode, LabHosts.serverSettings());
  }

  /** Assigns the system to hosts, without starting anything. */
  public Contender on(LabHosts stage) {
    return switch (product) {
      case REGENT -> new RegentCluster(stage, this, Optional.empty());
      case PATRONI -> new PatroniContender(stage, this);
      case PG_AUTO_FAILOVER -> new AutoFailoverPair(stage, this);
    };
  }

  /** Returns the system's name in tables. */
  public String label() {
    return "%s %s %s".formatted(product.id(), level.id(), mode.id());
  }
}
