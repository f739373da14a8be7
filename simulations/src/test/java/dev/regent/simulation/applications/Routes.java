package dev.regent.simulation.applications;

import static dev.regent.simulation.applications.Site.A;
import static dev.regent.simulation.applications.Site.B;
import static dev.regent.simulation.applications.Site.ROUTER;
import static dev.regent.simulation.applications.Site.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sets up the routes, and knows the connection string of each application. */
final class Routes {
  private static final int POSTGRESQL = 5432;
  private static final int POOLER = 6432;
  private static final int HAPROXY = 5000;

  /** Does what the package and systemd would have done, on the application's machine only. */
  private static final String PREPARE_POOLER =
      """
      set -e
      mkdir -p /run/systemd/system
      { cat /etc/passwd; echo regent-pooler:x:64321:65534::/:/bin/false; } >passwd
      mount --bind passwd /etc/passwd
      """;

  private final Site site;
  private final CheckoutHosts hosts;
  private final List<Route> routes;
  private final SortedMap<Application, String> strings = new TreeMap<>();

  Routes(Site site, List<Route> routes) {
    this.site = site;
    this.hosts = site.hosts;
    this.routes = routes;
  }

  void setUp(List<Stack> stacks) throws IOException {
    String address = " --address " + site.subnet().withPrefix(site.poolerAddress());
    hosts.run(
        A,
        "regent pooler enable --accept-outdated"
            + (routes.contains(Route.POOLER_ADDRESS) ? address : ""));
    if (routes.contains(Route.BALANCER)) {
      startHaproxy(ROUTER, balancer());
    }
    if (routes.contains(Route.HAPROXY)) {
      startHaproxy(
          WEB,
          Files.readString(OrderedSteps.ROOT.resolve("config/examples/clients/haproxy.cfg"))
              .replace("10.0.0.1:", hosts.address(A) + ":")
              .replace("10.0.0.2:", hosts.address(B) + ":"));
    }
    if (routes.contains(Route.LOCAL_POOLER)) {
      joinApplicationMachine();
    }
    for (Route route : routes) {
      stacks.stream()
          .filter(stack -> stack.acceptsLists() || !route.isList())
          .forEach(stack -> strings.put(new Application(route, stack), string(route, stack)));
    }
  }

  /** Like a cloud's balancer, it checks slowly and never tries a second target. */
  private String balancer() {
    return """
    defaults
      timeout connect 2s
      timeout client 24h
      timeout server 24h
      retries 0
    listen poolers
      bind %s:6432
      option httpchk GET /pooler
      default-server check port 7480 inter 2s fall 2 rise 2 on-marked-down shutdown-sessions
      server a %s:6432
      server b %s:6432
    listen statistics
      mode http
      bind 127.0.0.1:7000
      stats uri /
    """
        .formatted(hosts.address(ROUTER), hosts.address(A), hosts.address(B));
  }

  private void startHaproxy(NodeId machine, String configuration) {
    hosts.write(machine, "haproxy.cfg", configuration);
    hosts.start(machine, "haproxy", "haproxy -db -f haproxy.cfg");
  }

  private void joinApplicationMachine() throws IOException {
    String invitation =
        hosts.run(A, "regent invite --pooler --name web --roles " + Route.LOCAL_POOLER.role());
    Files.copy(
        Program.SOURCES.resolve("systemctl"),
        hosts.disk(WEB).resolve("bin/systemctl"),
        StandardCopyOption.COPY_ATTRIBUTES);
    hosts.run(WEB, PREPARE_POOLER);
    hosts.write(WEB, "token", Installation.token("pooler", invitation));
    hosts.run(
        WEB, "env -u REGENT_CONFIG regent setup --token-file token --join " + hosts.address(A));
  }

  private String string(Route route, Stack stack) {
    String role = route.role();
    return switch (route) {
      case POOLER_ADDRESS ->
          stack.plainString(new Endpoint(site.poolerAddress(), POOLER), role, true);
      case VIP -> stack.plainString(new Endpoint(site.subnet().vip(), POSTGRESQL), role, true);
      case BALANCER -> stack.plainString(new Endpoint(hosts.address(ROUTER), POOLER), role, true);
      case LOCAL_POOLER -> stack.plainString(new Endpoint("127.0.0.1", POOLER), role, false);
      case HAPROXY -> stack.plainString(new Endpoint("127.0.0.1", HAPROXY), role, true);
      case POOLER_LIST -> printed(stack, role, "pooler-hosts");
      case SERVER_LIST -> printed(stack, role, "hosts");
    };
  }

  private String printed(Stack stack, String role, String route) {
    String command =
        "regent connection-string --dbname app --user %s --driver %s --route %s 2>>notes.log"
            .formatted(role, stack.driver, route);
    // The JVM may print a warning first, because the machines share /tmp.
    String string = hosts.run(A, command).lines().toList().getLast();
    assertThat(string).contains(spelling(A, stack), spelling(B, stack));
    return string;
  }

  /** Waits until exactly one node holds the pooler's address, if that route is in use. */
  Optional<NodeId> awaitAddressHolder() {
    if (!routes.contains(Route.POOLER_ADDRESS)) {
      return Optional.empty();
    }
    return Await.result(
            Launcher.WAIT_LIMIT,
            "one node holds the pooler's address",
            () ->
                Site.DATA_NODES.stream()
                    .filter(node -> site.hasAddress(node, site.poolerAddress()))
                    .toList(),
            holders -> holders.size() == 1)
        .stream()
        .findFirst();
  }

  /** Waits until the balancer sends clients to both poolers. */
  void awaitBalancer() {
    if (routes.contains(Route.BALANCER)) {
      hosts.awaitOutput(
          ROUTER,
          "curl -sS 'http://127.0.0.1:7000/;csv'",
          "^poolers,a,.*,UP,.*\\npoolers,b,.*,UP,");
    }
  }

  /** Returns the connection strings of some routes, with this node first in each list of hosts. */
  SortedMap<Application, String> strings(List<Route> group, NodeId first) {
    SortedMap<Application, String> ordered = new TreeMap<>(strings);
    ordered.keySet().removeIf(application -> !group.contains(application.route()));
    ordered.replaceAll((application, string) -> {
      String early = spelling(first, application.stack());
      String late = spelling(Site.other(first), application.stack());
      return string.indexOf(late) < string.indexOf(early)
          ? string.replace(early, "\0").replace(late, early).replace("\0", late)
          : string;
    });
    return ordered;
  }

  /** The string for pgjdbc has IPv6 addresses in full. */
  private String spelling(NodeId node, Stack stack) {
    String address = hosts.address(node);
    return stack == Stack.HIKARI ? InetAddress.ofLiteral(address).getHostAddress() : address;
  }
}
