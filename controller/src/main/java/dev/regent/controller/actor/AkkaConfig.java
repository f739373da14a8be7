package dev.regent.controller.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.transport.ClientListInbox;
import dev.regent.controller.actor.transport.NodeInbox;
import dev.regent.controller.journal.Journal;
import dev.regent.protocol.Endpoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the configuration of a node's two actor systems from Regent's settings. One system runs
 * the voters. The other, the membership system, takes part in Akka Cluster.
 */
final class AkkaConfig {
  private static final String CANONICAL = "akka.remote.artery.canonical.";

  private static final int DATABASES_ON_ONE_THREAD = 4;

  private AkkaConfig() {}

  /** Returns the configuration of the voters' actor system. */
  static Config ofVoters(ClusterSettings cluster, NodeSettings self, Journal journal) {
    return door(self)
        .withFallback(transport(cluster, self))
        .withFallback(threads(cluster))
        .withFallback(journal.akkaConfig())
        .withFallback(complete("regent-cell.conf"))
        .resolve();
  }

  /**
   * Returns the configuration of an actor system that receives messages through a {@link
   * NodeInbox}, but has no voters or journal.
   */
  static Config withoutVoters(ClusterSettings cluster, NodeSettings self) {
    return door(self)
        .withFallback(threads(cluster))
        .withFallback(complete("regent-cell.conf"))
        .resolve();
  }

  private static Config threads(ClusterSettings cluster) {
    return cluster.databases().size() <= DATABASES_ON_ONE_THREAD
        ? ConfigFactory.empty()
        : ConfigFactory.parseMap(Map.of("parallelism-min", 2, "parallelism-max", 4))
            .atPath("akka.actor.default-dispatcher.fork-join-executor");
  }

  private static Config door(NodeSettings self) {
    return at(self.clusterEndpoint())
        .withFallback(
            ConfigFactory.parseMap(
                Map.of(
                    "akka.remote.artery.trusted-selection-paths",
                    List.of(NodeInbox.PATH, ClientListInbox.PATH))));
  }

  /** In a secured cluster, enables TLS and connects from the address that the other nodes admit. */
  private static Config transport(ClusterSettings cluster, NodeSettings self) {
    if (cluster.security().isEmpty()) {
      return ConfigFactory.empty();
    }
    Config tls = ConfigFactory.parseMap(Map.of("akka.remote.artery.transport", "tls-tcp"));
    try {
      // Resolve the name once here. Akka would resolve it for each connection, on a thread that
      // renews leases.
      String address = InetAddress.getByName(self.host()).getHostAddress();
      return ConfigFactory.parseMap(
              Map.of("akka.remote.artery.advanced.tcp.outbound-client-hostname", address))
          .withFallback(tls);
    } catch (UnknownHostException left) {
      // The kernel then chooses the source address, which is right if the machine has only one.
      return tls;
    }
  }

  /** Returns the configuration of the system that takes part in Akka Cluster. */
  static Config ofMembership(ClusterSettings cluster, NodeSettings self) {
    int quorum = quorum(cluster);
    return at(membershipEndpoint(cluster, self))
        .withFallback(
            ConfigFactory.parseMap(
                Map.of("akka.cluster.split-brain-resolver.static-quorum.quorum-size", quorum)))
        .withFallback(transport(cluster, self))
        .withFallback(complete("regent-membership.conf"))
        .resolve();
  }

  /** Returns the size of a majority of the nodes that join Akka Cluster. */
  static int quorum(ClusterSettings cluster) {
    return (int) cluster.nodes().stream().filter(node -> cluster.isVoter(node.id())).count() / 2
        + 1;
  }

  /**
   * Returns the endpoint of a node's membership system: the first port above its cluster port that
   * the shared settings do not assign to a daemon or a PostgreSQL server on that host. It depends
   * only on the shared settings, so all nodes agree.
   */
  static Endpoint membershipEndpoint(ClusterSettings cluster, NodeSettings node) {
    List<Endpoint> used = used(cluster);
    Endpoint at = new Endpoint(node.host(), node.clusterPort() + 1);
    while (used.contains(at)) {
      at = new Endpoint(node.host(), at.port() + 1);
    }
    return at;
  }

  /** Returns the TCP ports of the actor systems: each node's cluster port and membership port. */
  static Set<Integer> peerPorts(ClusterSettings cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.of(node.clusterPort(), membershipEndpoint(cluster, node).port()))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static List<Endpoint> used(ClusterSettings cluster) {
    Stream<Endpoint> ofNodes =
        cluster.nodes().stream()
            .flatMap(node -> Stream.of(node.clusterEndpoint(), node.httpEndpoint()));
    Stream<Endpoint> ofOperators =
        cluster.security().stream()
            .flatMap(_ -> cluster.nodes().stream().map(NodeSettings::httpsEndpoint));
    Stream<Endpoint> ofServers =
        cluster.databases().stream()
            .map(DatabaseSettings::dataNodes)
            .flatMap(List::stream)
            .map(copy -> copy.endpoint());
    return Stream.of(ofNodes, ofOperators, ofServers).flatMap(all -> all).toList();
  }

  private static Config at(Endpoint endpoint) {
    Map<String, Object> own = new HashMap<>();
    own.put(CANONICAL + "hostname", endpoint.urlHost());
    own.put(CANONICAL + "port", endpoint.port());
    return ConfigFactory.parseMap(own);
  }

  private static Config complete(String resource) {
    return ConfigFactory.parseResources(resource).withFallback(ConfigFactory.defaultReference());
  }
}
