package dev.regent.agent.service.trust;

import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.files.Directories;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces node keys (K5). A node generates a new key, and a data node adds that key to the {@link
 * TrustList} beside the old one. The node changes to the new key once the running nodes know it. A
 * data node then revokes the old key.
 */
record KeyRotation(TrustStore store, ListExchange exchange, MemberTls tls, Path file) {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);

  /**
   * Returns whether the node has finished replacing its key: it has only one key, and that key was
   * created after the latest rotation (the order to replace all keys) had begun.
   */
  boolean isComplete(NodeId node) {
    return next(node).isEmpty()
        && store.list().keys(node).map(TrustEntry.Keys::rotation).orElse(0L)
            >= rotation(store.list());
  }

  static long rotation(TrustList list) {
    return list.rotation().map(TrustEntry.Rotation::number).orElse(0L);
  }

  private Optional<KeyDigest> next(NodeId node) {
    return Optional.ofNullable(store.security().nextKeys().get(node));
  }

  /**
   * Takes the next step in replacing this node's key. Returns the new key until this node begins to
   * use it, so that a data node can add it to the trust list.
   */
  Optional<KeyDigest> stepOwn(TrustedNode daemon) throws IOException {
    NodeId self = store.self();
    if (isComplete(self) || next(self).equals(Optional.of(tls.own().digest()))) {
      return Optional.empty();
    }
    MemberKey key = MemberKey.read(file);
    if (!next(self).equals(Optional.of(key.digest()))) {
      Path staged = Path.of(file + ".next");
      KeyMaker.make(staged, self);
      key = MemberKey.read(staged);
      if (!next(self).equals(Optional.of(key.digest())) || !isKnownToRunningNodes()) {
        return Optional.of(key.digest());
      }
      Directories.rename(staged, file);
    }
    daemon.useKey(key);
    LOG.info("This node's key is now {}", key.digest());
    return Optional.empty();
  }

  private boolean isKnownToRunningNodes() {
    List<NodeId> running =
        exchange.nodes().stream()
            .filter(node -> !(exchange.peer(node) instanceof ListExchange.Peer.Down))
            .toList();
    return running.stream().allMatch(exchange::hasList)
        && running.size() >= Math.min(2, exchange.nodes().size());
  }

  /**
   * Returns the trust list entries that this data node must add to advance its own key change and
   * those of the witnesses. A witness cannot change the list itself.
   */
  List<TrustEntry> entries() {
    return exchange.nodes().stream()
        .filter(node -> node.equals(store.self()) || !store.get().isDataNode(node))
        .filter(node -> !isComplete(node))
        .flatMap(node -> exchange.up(node).stream().flatMap(up -> entries(node, up).stream()))
        .toList();
  }

  private List<TrustEntry> entries(NodeId node, ListExchange.Peer.Up up) {
    KeyDigest current = store.security().key(node).orElseThrow();
    if (next(node).equals(Optional.of(up.key()))) {
      return List.of(new TrustEntry.Revocation(current));
    }
    Optional<KeyDigest> offered =
        up.progress()
            .offeredKey()
            .filter(key -> store.security().owner(key).isEmpty() && !store.list().isRevoked(key));
    if (offered.isEmpty() || !up.key().equals(current)) {
      return List.of();
    }
    TrustEntry keys = new TrustEntry.Keys(node, current, offered, rotation(store.list()));
    return store.get().isDataNode(node)
        ? List.of(keys, SignedList.endorse(offered.get(), tls.own()))
        : List.of(keys);
  }
}
