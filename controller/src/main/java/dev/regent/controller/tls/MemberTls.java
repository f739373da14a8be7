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
 * What a machine of a secured cell speaks TLS with.
 *
 * <p><b>Guarantees.</b> Both sides show a key, and each side's is one that the configuration names:
 * of any node where this one is called, of the very node where it calls. TLS 1.3 only. Whose key is
 * taken out gets no new connection; those that it has go on.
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

  /** Hears of each key that was shown and refused. */
  @FunctionalInterface
  public interface Refusals {
    /**
     * Called during a handshake, so it must not block.
     *
     * @param who showed it, as a sentence begins
     */
    void refused(String who, KeyDigest key);
  }

  /**
   * That of a node.
   *
   * @param security of the moment; asked during each handshake, so it must not block
   * @throws IOException with a sentence for people, when the key is not the one that the other
   *     nodes expect of this one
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

  /** For somebody without a key, to call the one node that has this one. */
  public static SSLSocketFactory visiting(KeyDigest node) {
    return context(new KeyManager[0], new KnownKeys(() -> List.of(node), key -> {}))
        .getSocketFactory();
  }

  /** For somebody without a configuration yet, to be called by whoever knows this key. */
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

  /** For one that calls: it has to be a node of the cell. */
  public SSLEngine called() {
    SSLEngine engine = called.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return versioned(engine);
  }

  /** For one that calls and may show no key: then {@link #caller} is empty. */
  public SSLEngine calledByAnybody() {
    SSLEngine engine = https.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return versioned(engine);
  }

  MemberKey own() {
    return own;
  }

  /** What {@link #calledByAnybody} shows from now on. */
  void show(NodeKeyManager keys) {
    https = forHttps(keys);
  }

  /** Clients' certificates count here alone, never between nodes. */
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

  /** To call that node. */
  public SSLEngine calling(NodeId node) {
    SSLEngine engine = context(node).createSSLEngine();
    engine.setUseClientMode(true);
    return versioned(engine);
  }

  /** The same, for clients that want sockets. */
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

  /** The node whose key the other side has; empty when it showed none. */
  public Optional<NodeId> caller(SSLSession session) {
    return shown(session)
        .flatMap(key ->
            security.get().keys().entrySet().stream()
                .filter(entry -> entry.getValue().equals(key))
                .map(Map.Entry::getKey)
                .findFirst());
  }

  /** The key that the other side has proven to have. */
  public static Optional<KeyDigest> shown(SSLSession session) {
    try {
      return Optional.of(MemberKey.digest(session.getPeerCertificates()[0].getPublicKey()));
    } catch (SSLPeerUnverifiedException nothingShown) {
      return Optional.empty();
    }
  }

  /**
   * Speaks to itself once. The first handshake of a JVM takes many times as long as the next, and
   * would take that from the thread that renews leases.
   */
  public void rehearse() throws SSLException {
    Handshake.between(calling(self), called());
  }
}
