package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.hosts.LabHosts;
import java.util.Optional;

/** One entry of the comparison: a product with its settings. */
public record ComparedSystem(Product product, Level level, Replicated mode) {

  /** Assigns the system to hosts, without starting anything. */
  public Contender on(LabHosts stage) {
    return switch (product) {
      case REGENT -> new RegentCell(stage, level, mode, Optional.empty());
      case PATRONI -> new PatroniContender(stage, level, mode);
      case PG_AUTO_FAILOVER -> new AutoFailoverPair(stage, level, mode);
    };
  }

  /** Returns the system's name in tables. */
  public String label() {
    return "%s %s %s".formatted(product.id(), level.id(), mode.id());
  }
}
