package dev.regent.controller.actor;

import akka.actor.Address;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The settings and callbacks with which {@link ClusterHealth} takes part in Akka Cluster.
 *
 * @param mayBegin whether this node may form a cluster when it finds none
 * @param listener receives the state of each member, including this node
 */
record Peers(
    Supplier<ClusterSettings> latest,
    NodeId self,
    BooleanSupplier mayBegin,
    Consumer<Map<NodeId, Membership.State>> listener) {
  /** Returns the name of the actor system that joins Akka Cluster. */
  static String systemName(ClusterSettings cluster) {
    return cluster.name() + "-members";
  }

  int quorum() {
    return AkkaConfig.quorum(latest.get());
  }

  List<Address> others() {
    ClusterSettings cluster = latest.get();
    return cluster.admittedNodes().stream()
        .filter(node -> cluster.isVoter(node.id()) && !node.id().equals(self))
        .map(node -> address(AkkaConfig.membershipEndpoint(cluster, node)))
        .toList();
  }

  Optional<NodeId> node(Address address) {
    ClusterSettings cluster = latest.get();
    return cluster.nodes().stream()
        .filter(node -> address(AkkaConfig.membershipEndpoint(cluster, node)).equals(address))
        .map(node -> node.id())
        .findFirst();
  }

  private Address address(Endpoint endpoint) {
    return new Address("akka", systemName(latest.get()), endpoint.urlHost(), endpoint.port());
  }
}
