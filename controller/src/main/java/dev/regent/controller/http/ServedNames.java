package dev.regent.controller.http;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTTP addresses of a cluster's nodes, and the host names under which they answer.
 *
 * @param nodes the HTTP address of each node
 * @param hosts the names and addresses of the nodes and their servers in the configuration, in
 *     lowercase
 * @param others additional names that the configuration allows, such as that of a load balancer
 * @param resolved tests whether a name resolves to this machine; may block for seconds
 */
public record ServedNames(
    Map<NodeId, Endpoint> nodes,
    Set<String> hosts,
    Set<String> others,
    Predicate<String> resolved) {

  /** Collects the names of a cluster, together with additional ones. */
  static ServedNames of(ClusterSettings cluster, Collection<String> others) {
    Map<NodeId, Endpoint> nodes = new TreeMap<>();
    cluster.nodes().forEach(node -> nodes.put(node.id(), node.httpEndpoint()));
    Stream<String> servers =
        cluster.databases().stream()
            .flatMap(database -> database.dataNodes().stream())
            .map(DataNodeSettings::endpoint)
            .map(Endpoint::host);
    return new ServedNames(
        nodes,
        small(Stream.concat(cluster.nodes().stream().map(NodeSettings::host), servers)),
        small(others.stream()),
        ServedNames::isThisMachine);
  }

  /** Returns each node's address, including those of nodes that were added to the ledger later. */
  Map<NodeId, Endpoint> nodes(VoterState voter) {
    Map<NodeId, Endpoint> addresses = new TreeMap<>(nodes);
    voter.setup().members().forEach(known -> addresses.put(known.node(), known.http()));
    return addresses;
  }

  /** Returns the URLs of all nodes that any of these voters knows, by node name. */
  SortedMap<String, String> urls(Collection<VoterState> voters) {
    SortedMap<String, String> urls = new TreeMap<>();
    nodes.forEach((node, endpoint) -> urls.put(node.name(), "http://" + endpoint));
    voters.forEach(voter ->
        nodes(voter).forEach((node, endpoint) -> urls.put(node.name(), "http://" + endpoint)));
    return urls;
  }

  private static Set<String> small(Stream<String> names) {
    return names.map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
  }

  private static boolean isThisMachine(String name) {
    try {
      return List.of(InetAddress.getAllByName(name)).stream().anyMatch(ServedNames::isOwn);
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  private static boolean isOwn(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unreadable) {
      return false;
    }
  }
}
