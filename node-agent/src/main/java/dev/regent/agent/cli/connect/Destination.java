package dev.regent.agent.cli.connect;

import dev.regent.protocol.Endpoint;
import java.util.List;

/**
 * Where a client connects.
 *
 * @param isPooled whether the servers are poolers
 */
public record Destination(Route route, List<Endpoint> servers, boolean isPooled, Purpose purpose) {
  public Destination {
    servers = List.copyOf(servers);
  }

  boolean isList() {
    return servers.size() > 1;
  }

  /**
   * Returns whether the driver must check that a server has the wanted role, primary or standby,
   * and try the next server if it does not. A pooler or a virtual IP address already leads to the
   * right server.
   */
  boolean needsRoleCheck() {
    return !isPooled && route != Route.VIP;
  }
}
