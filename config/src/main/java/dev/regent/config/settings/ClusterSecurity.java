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
 * @param tokens the API tokens by their holder's name, which the history shows
 * @param clients the client certificates by their holder's name; each is recognized by the digest
 *     of its public key
 * @param nextKeys the second key of each node that is changing its key
 */
public record ClusterSecurity(
    SortedMap<NodeId, KeyDigest> keys,
    SortedMap<String, AccessToken> tokens,
    SortedMap<String, AccessToken> clients,
    PostgresTls postgresTls,
    SortedMap<NodeId, KeyDigest> nextKeys) {
  /**
   * The prefix of placeholder digests. It is infeasible to find a real key whose digest begins with
   * it.
   */
  private static final String NO_KEY = "0".repeat(32);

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

  /** Creates settings without a certificate authority and without client certificates. */
  public ClusterSecurity(SortedMap<NodeId, KeyDigest> keys, SortedMap<String, AccessToken> tokens) {
    this(keys, tokens, new TreeMap<>(), PostgresTls.OFF);
  }

  /**
   * Returns whether the data nodes have a certificate authority, which signs certificates and
   * PostgreSQL's settings.
   */
  public boolean hasAuthority() {
    return postgresTls != PostgresTls.OFF;
  }

  /** Returns the key of a node. */
  public Optional<KeyDigest> key(NodeId node) {
    return Optional.ofNullable(keys.get(node));
  }

  /** Returns the keys that the given node may present. */
  public List<KeyDigest> validKeys(NodeId node) {
    return Stream.concat(key(node).stream(), Stream.ofNullable(nextKeys.get(node))).toList();
  }

  /** Returns the keys that any node may present. */
  public List<KeyDigest> validKeys() {
    return Stream.concat(keys.values().stream(), nextKeys.values().stream()).toList();
  }

  /**
   * Returns the placeholder digest that replaces the revoked key of an excluded node, such as a
   * stolen machine (K6). The placeholder matches no key, so every release of Regent refuses that
   * machine. Because a digest is still listed for the node, the node still counts as part of the
   * cluster.
   */
  public static KeyDigest inPlaceOf(KeyDigest revoked) {
    return new KeyDigest(NO_KEY + revoked.hex().substring(0, NO_KEY.length()));
  }

  /** Returns whether this digest is a result of {@link #inPlaceOf}. */
  public static boolean isPlaceholder(KeyDigest digest) {
    return digest.hex().startsWith(NO_KEY);
  }

  public boolean isExcluded(NodeId node) {
    return key(node).filter(ClusterSecurity::isPlaceholder).isPresent();
  }

  public Optional<NodeId> owner(KeyDigest key) {
    return keys.keySet().stream().filter(node -> validKeys(node).contains(key)).findFirst();
  }
}
