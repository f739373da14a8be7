package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.hosts.LabHosts;
import java.util.Optional;

/** One line of the comparison: a product with its settings. */
public record ComparedSystem(Product product, Level level, Replicated mode) {

  /** Puts it on hosts; nothing is started yet. */
  public Contender on(LabHosts stage) {
    return switch (product) {
      case REGENT -> new RegentCell(stage, level, mode, Optional.empty());
      case PATRONI -> new PatroniContender(stage, level, mode);
      case PG_AUTO_FAILOVER -> new AutoFailoverPair(stage, level, mode);
    };
  }

  /** As in tables. */
  public String label() {
    return "%s %s %s".formatted(product.id(), level.id(), mode.id());
  }
}
