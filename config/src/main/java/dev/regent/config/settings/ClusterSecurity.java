package dev.regent.config.settings;

import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys of a secured cluster's nodes, and the credentials of its other users. {@link
 * SecurityRules} has the invariants.
 *
 * @param tokens by the holder's name, which the history shows
 * @param clients the same for client certificates, each known by the digest of its public key
 * @param nextKeys the second key of each node that is changing its key
 */
public record ClusterSecurity(
    SortedMap<NodeId, KeyDigest> keys,
    SortedMap<String, AccessToken> tokens,
    SortedMap<String, AccessToken> clients,
    PostgresTls postgresTls,
    SortedMap<NodeId, KeyDigest> nextKeys) {
  public ClusterSecurity {
    keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    clients = Collections.unmodifiableSortedMap(new TreeMap<>(clients));
    nextKeys = Collections.unmodifiableSortedMap(new TreeMap<>(nextKeys));
  }

  /** Creates the settings of a cluster in which no node is changing its key. */
  public ClusterSecurity(
      SortedMap<NodeId, KeyDigest> keys,
      SortedMap<String, AccessToken> tokens,
      SortedMap<String, AccessToken> clients,
      PostgresTls postgresTls) {
    this(keys, tokens, clients, postgresTls, new TreeMap<>());
  }

  /** Without an authority and client certificates. */
  public ClusterSecurity(SortedMap<NodeId, KeyDigest> keys, SortedMap<String, AccessToken> tokens) {
    this(keys, tokens, new TreeMap<>(), PostgresTls.OFF);
  }

  /** Whether data nodes have an authority, which signs certificates and PostgreSQL's settings. */
  public boolean hasAuthority() {
    return postgresTls != PostgresTls.OFF;
  }

  /** The key of that node. */
  public Optional<KeyDigest> key(NodeId node) {
    return Optional.ofNullable(keys.get(node));
  }

  /** Returns the keys that this node may present. */
  public List<KeyDigest> validKeys(NodeId node) {
    return Stream.concat(key(node).stream(), Stream.ofNullable(nextKeys.get(node))).toList();
  }

  /** Returns the keys that any node may present. */
  public List<KeyDigest> validKeys() {
    return Stream.concat(keys.values().stream(), nextKeys.values().stream()).toList();
  }

  public Optional<NodeId> owner(KeyDigest key) {
    return keys.keySet().stream().filter(node -> validKeys(node).contains(key)).findFirst();
  }
}
