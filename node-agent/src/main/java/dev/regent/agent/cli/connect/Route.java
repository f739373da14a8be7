package dev.regent.agent.cli.connect;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A way for clients to reach the right server. The best one is declared first. */
public enum Route {
  /** The virtual IP address that Regent keeps on a data node whose pooler works. */
  POOLER_ADDRESS,
  /** The first client name, which stands for a DNS record or a load balancer. */
  NAME,
  /** The primary's VIP or, for read-only clients, the virtual IP address {@code vip.readers}. */
  VIP,
  /** A list of the data nodes' poolers. */
  POOLER_HOSTS,
  /** A list of the data nodes' PostgreSQL servers. */
  HOSTS,
  /** The pooler on the application's own machine. It is used only on request. */
  LOCAL_POOLER;

  /** Returns the value of {@code --route}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<Route> named(String text) {
    return Arrays.stream(values()).filter(route -> route.text().equals(text)).findFirst();
  }

  /** Returns whether the route always leads through the pooler. */
  public boolean needsPooler() {
    return this == POOLER_ADDRESS || this == POOLER_HOSTS || this == LOCAL_POOLER;
  }

  /**
   * Returns whether the route is a virtual IP address. When the machine that holds such an address
   * is lost, the node that takes the address over resets the clients' old connections.
   */
  boolean resetsConnections() {
    return this == POOLER_ADDRESS || this == VIP;
  }
}
