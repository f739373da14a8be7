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

  /** Returns whether the driver may meet a server with another role, and must then try the next. */
  boolean needsRoleCheck() {
    return !isPooled && route != Route.VIP;
  }
}
