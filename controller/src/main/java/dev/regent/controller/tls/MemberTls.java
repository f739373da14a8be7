package dev.regent.controller.tls;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Creates the TLS connections of a node in a secured cluster.
 *
 * <p>Both sides present a key that the configuration lists. A server accepts the key of any node,
 * and a client only the key of the node that it is connecting to. Only TLS 1.3 is used. When a key
 * is removed from the configuration, new connections with it are refused, but open ones continue.
 */
public final class MemberTls {
  private static final String VERSION = "TLSv1.3";

  private final Refusals refusals;
  private final NodeId self;
  private final Supplier<ClusterSecurity> security;
  private final SSLContext called;
  private final MemberKey own;
  private volatile SSLContext https;
  private final Function<NodeId, SSLContext> maker;
  private final Map<NodeId, SSLContext> calling = new ConcurrentHashMap<>();

  private MemberTls(
      NodeId self, MemberKey own, Supplier<ClusterSecurity> security, Refusals refusals) {
    this.refusals = refusals;
    this.self = self;
    this.security = security;
    this.called =
        context(own, () -> List.copyOf(security.get().keys().values()), "An unknown peer");
    this.own = own;
    this.https = forHttps(new NodeKeyManager(own));
    this.maker =
        node -> context(own, () -> security.get().key(node).stream().toList(), "Node " + node);
  }

  /** Is notified of each key that was refused. */
  @FunctionalInterface
  public interface Refusals {
    /**
     * Is called during a handshake, so it must not block.
     *
     * @param who the peer, capitalized for the start of a sentence
     */
    void refused(String who, KeyDigest key);
  }

  /**
   * Creates the instance for a node.
   *
   * @param security the current keys. It is read during each handshake, so it must not block.
   * @throws IOException if the node's key is not the one that the configuration lists for it
   */
  public static MemberTls of(
      NodeId self, MemberKey own, Supplier<ClusterSecurity> security, Refusals refusals)
      throws IOException {
    Optional<KeyDigest> expected = security.get().key(self);
    if (!expected.equals(Optional.of(own.digest()))) {
      throw new IOException(
          "this machine's key is %s, but regent.cluster.security.keys has %s for %s; correct"
                  .formatted(own.digest(), expected.map(KeyDigest::hex).orElse("none"), self)
              + " that entry on all nodes");
    }
    return new MemberTls(self, own, security, refusals);
  }

  private SSLContext context(MemberKey own, Supplier<List<KeyDigest>> known, String who) {
    return context(
        new KeyManager[] {new NodeKeyManager(own)},
        new KnownKeys(known, key -> refusals.refused(who, key)));
  }

  /** Returns sockets for a client that has no key and trusts only this one. */
  public static SSLSocketFactory visiting(KeyDigest node) {
    return context(new KeyManager[0], new KnownKeys(() -> List.of(node), key -> {}))
        .getSocketFactory();
  }

  /** Returns server sockets for a node that has a key but no configuration yet. */
  public static SSLServerSocketFactory welcoming(MemberKey own) {
    return context(new KeyManager[] {new NodeKeyManager(own)}, new KnownKeys(List::of, key -> {}))
        .getServerSocketFactory();
  }

  private static SSLContext context(KeyManager[] own, KnownKeys trusted) {
    try {
      SSLContext context = SSLContext.getInstance(VERSION);
      context.init(own, new TrustManager[] {trusted}, null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java platform has " + VERSION, impossible);
    }
  }

  /** Returns a server engine that accepts only nodes of the cluster. */
  public SSLEngine called() {
    SSLEngine engine = called.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return versioned(engine);
  }

  /** Returns a server engine for HTTPS. If the client presents no key, {@link #caller} is empty. */
  public SSLEngine calledByAnybody() {
    SSLEngine engine = https.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return versioned(engine);
  }

  MemberKey own() {
    return own;
  }

  /** Replaces the certificate that {@link #calledByAnybody} presents. */
  void show(NodeKeyManager keys) {
    https = forHttps(keys);
  }

  /** Client certificates are accepted only for HTTPS, never between nodes. */
  private SSLContext forHttps(NodeKeyManager keys) {
    Supplier<List<KeyDigest>> known =
        () ->
            Stream.concat(
                    security.get().keys().values().stream(),
                    security.get().clients().values().stream()
                        .map(client -> new KeyDigest(client.digest())))
                .toList();
    return context(
        new KeyManager[] {keys},
        new KnownKeys(known, key -> refusals.refused("An unknown peer", key)));
  }

  /** Returns a client engine for a connection to that node. */
  public SSLEngine calling(NodeId node) {
    SSLEngine engine = context(node).createSSLEngine();
    engine.setUseClientMode(true);
    return versioned(engine);
  }

  /** Returns sockets for connections to that node. */
  public SSLSocketFactory socketsTo(NodeId node) {
    return context(node).getSocketFactory();
  }

  private SSLContext context(NodeId node) {
    if (security.get().key(node).isEmpty()) {
      throw new IllegalArgumentException("regent.cluster.security.keys has no key of " + node);
    }
    return calling.computeIfAbsent(node, maker);
  }

  private static SSLEngine versioned(SSLEngine engine) {
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /** Returns the node whose key the peer has presented, if any. */
  public Optional<NodeId> caller(SSLSession session) {
    return shown(session)
        .flatMap(key ->
            security.get().keys().entrySet().stream()
                .filter(entry -> entry.getValue().equals(key))
                .map(Map.Entry::getKey)
                .findFirst());
  }

  /** Returns the key that the peer has presented, if any. */
  public static Optional<KeyDigest> shown(SSLSession session) {
    try {
      return Optional.of(MemberKey.digest(session.getPeerCertificates()[0].getPublicKey()));
    } catch (SSLPeerUnverifiedException nothingShown) {
      return Optional.empty();
    }
  }

  /**
   * Performs one handshake in memory. A JVM's first handshake is much slower than later ones, and
   * would otherwise delay the thread that renews leases.
   */
  public void rehearse() throws SSLException {
    Handshake.between(calling(self), called());
  }
}
