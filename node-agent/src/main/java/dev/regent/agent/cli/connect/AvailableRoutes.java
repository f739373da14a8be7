package dev.regent.agent.cli.connect;

import dev.regent.controller.http.view.PoolerView;
import dev.regent.controller.http.view.StatusView;
import dev.regent.protocol.Endpoint;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The {@link Route}s by which clients can reach a cluster, according to its status.
 *
 * @param isDirect whether the client must bypass the pooler
 */
public record AvailableRoutes(
    StatusView status, List<String> clientNames, Purpose purpose, boolean isDirect) {
  /** Returns the best route for a driver. Every cluster has at least the list of its hosts. */
  public Route best(Driver driver) {
    // A direct connection avoids the client name if there is a pooler, because a load balancer may
    // forward only the pooler's ports.
    boolean skipsName = isDirect && status.pooler().isPresent();
    // The VIP bypasses the pooler, so the list of poolers is normally the better route. The VIP is
    // preferred to that list only for a driver that could hang if one host in a list is lost.
    boolean skipsVip = driver.recoversWithList() && find(Route.POOLER_HOSTS).isPresent();
    return Arrays.stream(Route.values())
        .filter(route -> route != Route.VIP || !skipsVip)
        .filter(route -> route != Route.NAME || !skipsName)
        .filter(route -> find(route).isPresent())
        .findFirst()
        .orElseThrow();
  }

  /** Returns the servers of a route, or nothing if the cluster does not have that route. */
  public Optional<Destination> find(Route route) {
    Optional<PoolerView> pooler = status.pooler().filter(_ -> !isDirect);
    boolean isPooled = route.needsPooler() || (route == Route.NAME && pooler.isPresent());
    Optional<Integer> port = isPooled ? pooler.map(this::port) : commonPort();
    Optional<List<Endpoint>> servers =
        switch (route) {
          case POOLER_ADDRESS -> one(pooler.flatMap(on -> address(on.address())), port);
          case NAME -> one(clientNames.stream().findFirst(), port);
          case VIP ->
              one(
                  address(purpose == Purpose.READ ? status.readers().readersVip() : status.vip()),
                  port);
          case POOLER_HOSTS -> pooler.map(this::poolers);
          case HOSTS -> Optional.of(postgresServers());
          case LOCAL_POOLER -> one(Optional.of("localhost"), port);
        };
    return servers.map(found -> new Destination(route, found, isPooled, purpose));
  }

  /** Says why {@link #find} has found nothing, and what to do. */
  public String whyMissing(Route route) {
    if (route.needsPooler() && status.pooler().isEmpty()) {
      return "the pooler is not enabled; run regent pooler enable";
    }
    if (route == Route.POOLER_ADDRESS) {
      return "the pooler has no address; give it one with regent pooler enable --address";
    }
    if (route == Route.NAME && clientNames.isEmpty()) {
      return "the cluster has no client name; add one with regent client-names add";
    }
    if (commonPort().isEmpty()) {
      return "the data nodes use different ports, so one address cannot stand for them all";
    }
    String key = purpose == Purpose.READ ? "vip.readers" : "vip.address";
    return "the cluster's configuration has no " + key;
  }

  private static Optional<List<Endpoint>> one(Optional<String> host, Optional<Integer> port) {
    return host.flatMap(name -> port.map(number -> List.of(new Endpoint(name, number))));
  }

  /** Returns the first of these addresses, without its prefix length. */
  private static Optional<String> address(Optional<String> addresses) {
    return addresses.map(text -> text.replaceFirst("[/,].*", ""));
  }

  private int port(PoolerView pooler) {
    int offset =
        switch (purpose) {
          case TRANSACTION -> 0;
          case SESSION -> 1;
          case READ -> 2;
        };
    return pooler.port() + offset;
  }

  private List<Endpoint> poolers(PoolerView pooler) {
    return pooler.ports().stream()
        .filter(port -> port.kind().equals(purpose.name().toLowerCase(Locale.ROOT)))
        .map(port -> endpoint(port.host() + ":" + port.port()))
        .toList();
  }

  private Optional<Integer> commonPort() {
    List<Integer> ports = postgresServers().stream().map(Endpoint::port).distinct().toList();
    return ports.size() == 1 ? Optional.of(ports.getFirst()) : Optional.empty();
  }

  private List<Endpoint> postgresServers() {
    return status.nodes().stream()
        .flatMap(node -> node.endpoint().stream())
        .map(AvailableRoutes::endpoint)
        .toList();
  }

  private static Endpoint endpoint(String text) {
    int colon = text.lastIndexOf(':');
    return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }
}
