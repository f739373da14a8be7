package dev.regent.config.trust;

import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies a {@link TrustList} to the settings of the configuration files (K4).
 *
 * @param self this node, which stays in the result even if it has been removed, so that its daemon
 *     can report the removal
 */
public record TrustOverlay(ClusterSettings file, TrustList list, NodeId self) {
  private static final int FEWEST_VOTERS = 3;

  /**
   * Returns the settings in force.
   *
   * @throws InvalidSettings if the files contradict the list, as with two nodes at one address
   */
  public ClusterSettings settings() {
    if (file.security().isEmpty() || list.lines().isEmpty()) {
      return file;
    }
    SortedMap<NodeId, NodeSettings> nodes = new TreeMap<>();
    file.nodes().forEach(node -> nodes.put(node.id(), node));
    machines().forEach(machine -> nodes.put(machine.node().id(), machine.node()));
    nodes
        .keySet()
        .removeIf(
            node -> !node.equals(self) && (list.isRemoved(node) || list.isRevoked(key(node))));
    Set<NodeId> names = nodes.keySet();
    return new ClusterSettings(
        file.name(),
        List.copyOf(nodes.values()),
        file.lease(),
        file.election(),
        file.databases().stream().map(database -> database(database, names)).toList(),
        Optional.of(security(names)));
  }

  /** Returns every key that the file or the list has for this node, whether valid or not. */
  public List<KeyDigest> knownKeys(NodeId node) {
    return Stream.of(
            file.security().flatMap(security -> security.key(node)),
            list.keys(node).map(TrustEntry.Keys::current),
            list.keys(node).flatMap(TrustEntry.Keys::next))
        .flatMap(Optional::stream)
        .distinct()
        .toList();
  }

  /**
   * Returns the entries that exclude a node (K6). They revoke all its keys, and give it a
   * placeholder digest that matches no key, so that the node stays in the cluster but cannot
   * connect. There are no entries if the node has no key left to revoke.
   */
  public List<TrustEntry> exclusion(NodeId node) {
    List<KeyDigest> unrevoked =
        knownKeys(node).stream()
            .filter(key -> !list.isRevoked(key) && !ClusterSecurity.isPlaceholder(key))
            .toList();
    List<TrustEntry> entries = new ArrayList<>();
    unrevoked.forEach(key -> entries.add(new TrustEntry.Revocation(key)));
    if (!unrevoked.isEmpty()) {
      KeyDigest placeholder = ClusterSecurity.inPlaceOf(unrevoked.getFirst());
      entries.add(new TrustEntry.Keys(node, placeholder, Optional.empty(), 0));
    }
    return entries;
  }

  private List<TrustEntry.Machine> machines() {
    return list.all(TrustEntry.Machine.class).stream()
        .filter(machine -> list.keys(machine.node().id()).isPresent())
        .filter(machine ->
            file.node(machine.node().id()).stream()
                .allMatch(listed -> machine.formerHosts().contains(listed.host())))
        .toList();
  }

  /**
   * Returns a node's current key. The key in the file takes precedence unless it has been revoked.
   * A key that the list replaces is also revoked, so an unrevoked key in the file is either still
   * in use or was put there on purpose by the operator.
   */
  private KeyDigest key(NodeId node) {
    Optional<KeyDigest> inFile = file.security().flatMap(security -> security.key(node));
    return inFile
        .filter(key -> !list.isRevoked(key))
        .or(() ->
            list.keys(node)
                .map(keys ->
                    keys.next().filter(_ -> list.isRevoked(keys.current())).orElse(keys.current())))
        .or(() -> inFile)
        .orElseThrow();
  }

  private DatabaseSettings database(DatabaseSettings database, Set<NodeId> nodes) {
    SortedSet<NodeId> voters = new TreeSet<>(database.voters());
    SortedMap<NodeId, DataNodeSettings> servers = new TreeMap<>();
    database.dataNodes().forEach(server -> servers.put(server.node(), server));
    for (TrustEntry.Machine machine : machines()) {
      NodeId name = machine.node().id();
      if (machine.database().equals(database.name())) {
        voters.remove(name);
        servers.remove(name);
        machine.server().ifPresent(server -> servers.put(name, server));
        if (machine.votes()) {
          voters.add(name);
        }
      }
    }
    voters.retainAll(nodes);
    servers.keySet().retainAll(nodes);
    // If too few voters remain, count all data nodes as voters. Only the ledger knows which nodes
    // have become voters since the file was written, and a node without a journal must not consider
    // itself the only voter, because it would form a cluster of its own.
    if (voters.size() < FEWEST_VOTERS) {
      voters.addAll(servers.keySet());
    }
    return database.with(List.copyOf(voters), List.copyOf(servers.values()));
  }

  private ClusterSecurity security(Set<NodeId> nodes) {
    ClusterSecurity listed = file.security().orElseThrow();
    SortedMap<NodeId, KeyDigest> keys = new TreeMap<>();
    SortedMap<NodeId, KeyDigest> next = new TreeMap<>();
    for (NodeId node : nodes) {
      keys.put(node, key(node));
      list.keys(node)
          .filter(known -> known.current().equals(key(node)))
          .flatMap(TrustEntry.Keys::next)
          .filter(key -> !list.isRevoked(key))
          .ifPresent(key -> next.put(node, key));
    }
    return new ClusterSecurity(
        keys,
        credentials(listed.tokens(), false),
        credentials(listed.clients(), true),
        listed.postgresTls(),
        next);
  }

  private SortedMap<String, AccessToken> credentials(
      SortedMap<String, AccessToken> inFile, boolean certificates) {
    Predicate<AccessToken> isRevoked = token -> list.isRevoked(new KeyDigest(token.digest()));
    SortedMap<String, AccessToken> all = new TreeMap<>(inFile);
    all.values().removeIf(isRevoked);
    list.all(TrustEntry.Credential.class).stream()
        .filter(one -> one.certificate() == certificates && !isRevoked.test(one.token()))
        .forEach(one -> all.put(one.name(), one.token()));
    return all;
  }
}
