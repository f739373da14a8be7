package dev.regent.controller.actor;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The addresses at which the nodes' daemons listen for each other. They come from this node's
 * configuration file, and from the ledgers once those name their members (M8). After the machines
 * have moved to new addresses, the file's addresses apply until the ledger has the new ones (M19).
 * A removed node keeps its entry, so that it can be told of its removal (M10). This class is
 * thread-safe.
 */
final class AddressBook {
  private final Map<NodeId, Endpoint> known = new ConcurrentHashMap<>();
  private final Map<Endpoint, NodeId> unlisted = new ConcurrentHashMap<>();

  private final Supplier<ClusterSettings> latest;

  AddressBook(ClusterSettings cluster) {
    this(cluster, () -> cluster);
  }

  AddressBook(ClusterSettings cluster, Supplier<ClusterSettings> latest) {
    this.latest = latest;
    cluster.nodes().forEach(node -> known.put(node.id(), node.clusterEndpoint()));
  }

  /**
   * Returns a node's address, if it is known. No address is returned for an excluded node, whose
   * keys are revoked, because each message to it would cost a failed TLS handshake (K3).
   */
  Optional<Endpoint> of(NodeId node) {
    return latest.get().isExcluded(node) ? Optional.empty() : Optional.ofNullable(known.get(node));
  }

  /**
   * Returns the node whose key the peer at this address must present. An address that only a ledger
   * names stays assigned to its first owner, so that a connection that is already open never
   * carries a sender proof (this node's signature for one receiver) that is meant for another node
   * (W4).
   */
  Optional<NodeId> owner(ClusterSettings cluster, Endpoint address) {
    return listed(cluster, node -> node.clusterEndpoint().equals(address))
        .or(() ->
            listed(cluster, node -> AkkaConfig.membershipEndpoint(cluster, node).equals(address)))
        .or(() ->
            Optional.ofNullable(unlisted.computeIfAbsent(address, _ -> at(address).orElse(null))));
  }

  private static Optional<NodeId> listed(ClusterSettings cluster, Predicate<NodeSettings> test) {
    return cluster.nodes().stream().filter(test).map(NodeSettings::id).findFirst();
  }

  private Optional<NodeId> at(Endpoint address) {
    return known.entrySet().stream()
        .filter(entry -> entry.getValue().equals(address))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns a subscriber that learns the addresses from one voter whenever its members change. */
  Consumer<VoterView.Snapshot> reader() {
    return new Consumer<>() {
      private Optional<List<Member>> last = Optional.empty();

      @Override
      public void accept(VoterView.Snapshot snapshot) {
        if (snapshot instanceof VoterView.Snapshot.Up(var voter)) {
          Optional<List<Member>> now = voter.replica().state().flatMap(state -> state.members());
          if (!now.equals(last)) {
            last = now;
            voter.setup().members().forEach(member -> known.put(member.node(), member.cluster()));
          }
        }
      }
    };
  }
}
