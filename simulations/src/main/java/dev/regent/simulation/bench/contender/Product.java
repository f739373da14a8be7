package dev.regent.simulation.bench.contender;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** An HA controller for PostgreSQL that the benchmark can measure. */
public enum Product {
  REGENT,
  PATRONI,
  PG_AUTO_FAILOVER;

  /** Returns the name on the command line and in tables. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the product with this name. */
  public static Optional<Product> named(String id) {
    return Stream.of(values()).filter(product -> product.id().equals(id)).findFirst();
  }
}
