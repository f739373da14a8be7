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
 * Where the nodes of a cell answer HTTP, and under which names.
 *
 * @param nodes each one's address
 * @param hosts names and addresses by which the configuration reaches them, in small letters
 * @param others more names that the configuration says they have, as a load balancer's
 * @param resolved whether a name leads to this machine, by its own resolver; may block for seconds
 */
public record ServedNames(
    Map<NodeId, Endpoint> nodes,
    Set<String> hosts,
    Set<String> others,
    Predicate<String> resolved) {

  /** Those of a cell, and others. */
  static ServedNames of(ClusterSettings cell, Collection<String> others) {
    Map<NodeId, Endpoint> nodes = new TreeMap<>();
    cell.nodes().forEach(node -> nodes.put(node.id(), node.httpEndpoint()));
    Stream<String> servers =
        cell.databases().stream()
            .flatMap(database -> database.dataNodes().stream())
            .map(DataNodeSettings::endpoint)
            .map(Endpoint::host);
    return new ServedNames(
        nodes,
        small(Stream.concat(cell.nodes().stream().map(NodeSettings::host), servers)),
        small(others.stream()),
        ServedNames::isThisMachine);
  }

  /** Each node's address, those of nodes that came while the database ran among them. */
  Map<NodeId, Endpoint> nodes(VoterState voter) {
    Map<NodeId, Endpoint> addresses = new TreeMap<>(nodes);
    voter.setup().members().forEach(known -> addresses.put(known.node(), known.http()));
    return addresses;
  }

  /** The same as clients write them, by the nodes' names; of what each of these voters knows. */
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
