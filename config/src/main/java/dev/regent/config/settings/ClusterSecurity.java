package dev.regent.config.settings;

import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Who belongs to a secured cell, by the key of each node, and who else may command it. Whoever has
 * neither is not spoken to.
 *
 * <p><b>Invariants.</b> Those of {@link SecurityRules}, as part of a cell.
 *
 * @param tokens by the name of whoever has it, as the history shows it
 * @param clients the same for client certificates, each known by the digest of its public key
 */
public record ClusterSecurity(
    SortedMap<NodeId, KeyDigest> keys,
    SortedMap<String, AccessToken> tokens,
    SortedMap<String, AccessToken> clients,
    PostgresTls postgresTls) {
  public ClusterSecurity {
    keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    clients = Collections.unmodifiableSortedMap(new TreeMap<>(clients));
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
}
