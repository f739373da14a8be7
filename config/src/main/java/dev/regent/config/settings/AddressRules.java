package dev.regent.config.settings;

import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import dev.regent.protocol.Endpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that names and addresses are unique.
 *
 * <ol>
 *   <li>No two nodes and no two databases have the same name. Node names that differ only in case,
 *       or in {@code -} and {@code _}, count as the same, because PostgreSQL could not tell those
 *       standbys or their replication slots apart.
 *   <li>No combination of host and port is used twice, whether by daemons or by PostgreSQL servers.
 *   <li>A VIP is not the address of any node, and belongs to only one database.
 *   <li>The nodes do not mix IPv4 and IPv6 addresses.
 * </ol>
 */
final class AddressRules {
  private AddressRules() {}

  /**
   * Returns the violations of these rules.
   *
   * @param secured whether {@code https-port} is used
   */
  static List<Violation> violations(
      List<NodeSettings> nodes, List<DatabaseSettings> databases, boolean secured) {
    return Stream.of(
            eachOnce(
                nodes, node -> new Use(node.id().name(), List.of(Keys.node(node.id(), "name")))),
            eachOnce(
                databases,
                database ->
                    new Use(
                        database.name().name(), List.of(Keys.database(database.name(), "name")))),
            alike(nodes),
            mixedVersions(nodes),
            eachOnce(endpoints(nodes, databases, secured), Function.identity()),
            eachOnce(addresses(nodes, databases), Function.identity()))
        .flatMap(List::stream)
        .toList();
  }

  /** Finds names that replication slots or {@code synchronous_standby_names} cannot distinguish. */
  private static List<Violation> alike(List<NodeSettings> nodes) {
    Map<String, NodeSettings> first = new TreeMap<>();
    List<Violation> found = new ArrayList<>();
    for (NodeSettings node : nodes) {
      NodeSettings before = first.putIfAbsent(node.id().slotPart(), node);
      if (before != null && !before.id().equals(node.id())) {
        found.add(
            new Violation(
                List.of(Keys.node(node.id(), "name"), Keys.node(before.id(), "name")),
                "%s and %s are the same name to PostgreSQL".formatted(node.id(), before.id()),
                "names that differ in more than case, - and _"));
      }
    }
    return found;
  }

  /**
   * Reports nodes that mix IPv4 and IPv6. A node connects from its own address, so it cannot reach
   * a node with the other IP version.
   */
  private static List<Violation> mixedVersions(List<NodeSettings> nodes) {
    for (NodeSettings first : nodes) {
      for (NodeSettings node : nodes) {
        if (IpAddresses.differInVersion(first.host(), node.host())) {
          return List.of(
              new Violation(
                  List.of(Keys.node(node.id(), "host"), Keys.node(first.id(), "host")),
                  "%s of %s and %s of %s belong to different IP versions"
                      .formatted(node.host(), node.id(), first.host(), first.id()),
                  "IPv4 addresses for all nodes, or IPv6 addresses for all nodes"));
        }
      }
    }
    return List.of();
  }

  /** A name or an address that must be unique, and the keys of the settings that define it. */
  private record Use(String what, List<String> keys) {}

  private static <T> List<Violation> eachOnce(List<T> elements, Function<T, Use> asUse) {
    Map<String, Use> first = new TreeMap<>();
    List<Violation> found = new ArrayList<>();
    for (T element : elements) {
      Use use = asUse.apply(element);
      if (first.containsKey(use.what)) {
        found.add(usedTwice(first.get(use.what), use));
      } else {
        first.put(use.what, use);
      }
    }
    return found;
  }

  private static Violation usedTwice(Use first, Use second) {
    List<String> keys = Stream.of(second.keys, first.keys).flatMap(List::stream).toList();
    String wrong =
        first.keys.equals(second.keys)
            ? second.what + " is listed twice"
            : "%s is already %s".formatted(second.what, first.keys.getFirst());
    return new Violation(keys, wrong, "a different one for each use");
  }

  private static List<Use> endpoints(
      List<NodeSettings> nodes, List<DatabaseSettings> databases, boolean secured) {
    Stream<Use> ofNodes =
        nodes.stream()
            .flatMap(node ->
                Stream.concat(
                    Stream.of(
                        use(node.clusterEndpoint(), node, "cluster-port"),
                        use(node.httpEndpoint(), node, "http-port")),
                    secured
                        ? Stream.of(use(node.httpsEndpoint(), node, "https-port"))
                        : Stream.empty()));
    Stream<Use> ofServers =
        databases.stream()
            .flatMap(database ->
                database.dataNodes().stream().map(copy -> use(copy.endpoint(), database, copy)));
    return Stream.concat(ofNodes, ofServers).toList();
  }

  private static Use use(Endpoint endpoint, NodeSettings node, String portKey) {
    return new Use(
        text(endpoint), List.of(Keys.node(node.id(), portKey), Keys.node(node.id(), "host")));
  }

  private static Use use(Endpoint endpoint, DatabaseSettings database, DataNodeSettings copy) {
    return new Use(
        text(endpoint),
        List.of(
            Keys.dataNode(database.name(), copy.node(), "port"),
            Keys.dataNode(database.name(), copy.node(), "host"),
            Keys.node(copy.node(), "host")));
  }

  /** Returns the endpoint in lowercase, because host names are not case-sensitive. */
  private static String text(Endpoint endpoint) {
    return endpoint.toString().toLowerCase(Locale.ROOT);
  }

  /** Returns each host once, however many ports it uses, followed by the VIPs. */
  private static List<Use> addresses(List<NodeSettings> nodes, List<DatabaseSettings> databases) {
    Map<String, Use> hosts = new LinkedHashMap<>();
    for (NodeSettings node : nodes) {
      hosts.putIfAbsent(node.host(), new Use(node.host(), List.of(Keys.node(node.id(), "host"))));
    }
    for (DatabaseSettings database : databases) {
      for (DataNodeSettings copy : database.dataNodes()) {
        String host = copy.endpoint().host();
        hosts.putIfAbsent(
            host, new Use(host, List.of(Keys.dataNode(database.name(), copy.node(), "host"))));
      }
    }
    return Stream.concat(hosts.values().stream(), vips(databases)).toList();
  }

  private static Stream<Use> vips(List<DatabaseSettings> databases) {
    return databases.stream()
        .flatMap(database ->
            database.vip().stream()
                .flatMap(vip ->
                    Stream.concat(
                        vips(database, "vip.address", vip.addresses()),
                        vips(database, "vip.readers", vip.readers()))));
  }

  private static Stream<Use> vips(DatabaseSettings database, String key, List<String> addresses) {
    return addresses.stream()
        .map(address ->
            new Use(
                IpAddresses.normalize(VipSettings.host(address)),
                List.of(Keys.database(database.name(), key))));
  }
}
