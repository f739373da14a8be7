package dev.regent.controller.tls;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS connections of a node in a secured cluster.
 *
 * <p>Both sides present a key that the configuration lists. A server accepts the key of any node,
 * and a client only the key of the node that it is connecting to. Only TLS 1.3 is used.
 */
public final class MemberTls {
  private static final String VERSION = "TLSv1.3";

  /**
   * ChaCha20 comes first, because AES is slow here: the daemon runs without the optimizing JIT
   * compiler, which the JDK needs to use the CPU's AES instructions.
   */
  private static final List<String> CIPHERS =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

  private final Refusals refusals;
  private final NodeId self;
  private final Supplier<ClusterSecurity> security;
  private final Set<SSLEngine> open =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  private final Map<Closeable, NodeId> sockets = Collections.synchronizedMap(new WeakHashMap<>());
  private final Map<Closeable, NodeId> callers = Collections.synchronizedMap(new WeakHashMap<>());
  private volatile Identity identity;
  private volatile SSLContext https;

  /** The node's key, and the contexts that present it to other nodes. */
  private record Identity(MemberKey key, SSLContext called, Map<NodeId, SSLContext> calling) {}

  private MemberTls(
      NodeId self, MemberKey own, Supplier<ClusterSecurity> security, Refusals refusals) {
    this.refusals = refusals;
    this.self = self;
    this.security = security;
    this.identity = identity(own);
    this.https = forHttps(new NodeKeyManager(own));
  }

  private Identity identity(MemberKey own) {
    return new Identity(
        own,
        context(own, () -> security.get().validKeys(), "An unknown peer"),
        new ConcurrentHashMap<>());
  }

  /** Presents another key on all new connections. */
  public void use(MemberKey own) {
    identity = identity(own);
    https = forHttps(new NodeKeyManager(own));
  }

  /** Ends the connections of nodes whose keys are no longer valid (K2). */
  public void closeRevoked() {
    for (SSLEngine engine : List.copyOf(open)) {
      if (shown(engine.getSession())
          .filter(key -> security.get().owner(key).isEmpty())
          .isPresent()) {
        open.remove(engine);
        close(engine);
      }
    }
    ClusterSecurity now = security.get();
    synchronized (sockets) {
      sockets.forEach((socket, node) -> {
        if (now.key(node).isEmpty() || now.isExcluded(node)) {
          close(socket, node);
        }
      });
    }
    synchronized (callers) {
      callers.forEach((connection, node) -> {
        if (now.isExcluded(node)) {
          close(connection, node);
        }
      });
    }
  }

  /**
   * Registers an HTTPS connection, so that {@link #closeRevoked} ends it when an operator locks the
   * calling node out with {@code regent security exclude} (K6). The connection of a node that is
   * only removed stays open, because that node may still be waiting for the answer to the
   * remove-node command.
   */
  public void watchCaller(Closeable connection, SSLSession session) {
    caller(session).ifPresent(node -> callers.put(connection, node));
  }

  /**
   * Registers a connection, so that {@link #closeRevoked} ends it when its peer is excluded or
   * removed.
   */
  public void watch(Closeable connection, NodeId peer) {
    sockets.put(connection, peer);
  }

  private static void close(Closeable connection, NodeId peer) {
    try {
      connection.close();
    } catch (IOException failed) {
      // The logger is not kept in a static field, because the command line uses this class too and
      // would be slowed by initializing the logging.
      LoggerFactory.getLogger(MemberTls.class)
          .warn("A connection to {} was not closed: {}", peer, failed.getMessage());
    }
  }

  private static void close(SSLEngine engine) {
    engine.closeOutbound();
    try {
      engine.closeInbound();
    } catch (SSLException expected) {
      // The engine reports that the peer has not closed its side, but it is closed all the same.
    }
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
    if (!security.get().validKeys(self).contains(own.digest())) {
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
        new KnownKeys(key -> known.get().contains(key), key -> refusals.refused(who, key)));
  }

  /**
   * Returns sockets for a client that has no key of its own, and trusts only the server key {@code
   * node}.
   */
  public static SSLSocketFactory visiting(KeyDigest node) {
    return visiting(node::equals);
  }

  /**
   * Returns sockets for a client that has no key of its own, and trusts the server keys that {@code
   * isTrusted} accepts.
   */
  public static SSLSocketFactory visiting(Predicate<KeyDigest> isTrusted) {
    return context(new KeyManager[0], new KnownKeys(isTrusted, key -> {})).getSocketFactory();
  }

  /** Returns server sockets for a node that has a key but no configuration yet. */
  public static SSLServerSocketFactory welcoming(MemberKey own) {
    return context(new KeyManager[] {new NodeKeyManager(own)}, new KnownKeys(_ -> false, key -> {}))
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
    SSLEngine engine = identity.called().createSSLEngine();
    open.add(engine);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return versioned(engine);
  }

  /**
   * Secures a connection that this node has accepted. The peer must present the key of a node of
   * the cluster.
   */
  public SSLSocket calledOn(Socket plain) throws IOException {
    SSLSocket socket =
        (SSLSocket) identity.called().getSocketFactory().createSocket(plain, null, true);
    socket.setEnabledProtocols(new String[] {VERSION});
    socket.setEnabledCipherSuites(CIPHERS.toArray(String[]::new));
    socket.setNeedClientAuth(true);
    socket.startHandshake();
    caller(socket.getSession()).ifPresent(node -> watch(plain, node));
    return socket;
  }

  /** Returns a server engine for HTTPS. If the client presents no key, {@link #caller} is empty. */
  public SSLEngine calledByAnybody() {
    SSLEngine engine = https.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return versioned(engine);
  }

  /** Returns the keys that are valid now. */
  public ClusterSecurity security() {
    return security.get();
  }

  public MemberKey own() {
    return identity.key();
  }

  /** Replaces the certificate that {@link #calledByAnybody} presents. */
  void show(NodeKeyManager keys) {
    https = forHttps(keys);
  }

  /**
   * Creates the context for HTTPS. It trusts the keys of API clients as well as those of nodes,
   * whereas connections between nodes accept only the keys of nodes.
   */
  private SSLContext forHttps(NodeKeyManager keys) {
    Supplier<List<KeyDigest>> known =
        () ->
            Stream.concat(
                    security.get().validKeys().stream(),
                    security.get().clients().values().stream()
                        .map(client -> new KeyDigest(client.digest())))
                .toList();
    return context(
        new KeyManager[] {keys},
        new KnownKeys(
            key -> known.get().contains(key), key -> refusals.refused("An unknown peer", key)));
  }

  /** Returns a client engine for a connection to that node. */
  public SSLEngine calling(NodeId node) {
    SSLEngine engine = context(node).createSSLEngine();
    open.add(engine);
    engine.setUseClientMode(true);
    return versioned(engine);
  }

  /** Returns a client engine whose handshake fails, for an address at which there is no node. */
  public SSLEngine callingNobody() {
    SSLEngine engine = context(own(), List::of, "An unknown peer").createSSLEngine();
    engine.setUseClientMode(true);
    return versioned(engine);
  }

  /**
   * Returns sockets that accept any server. The calling code must check the server's key with
   * {@link #caller}.
   */
  public SSLSocketFactory unverifiedSockets() {
    return context(new KeyManager[] {new NodeKeyManager(own())}, new KnownKeys(_ -> true, _ -> {}))
        .getSocketFactory();
  }

  /** Returns sockets for connections to that node. */
  public SSLSocketFactory socketsTo(NodeId node) {
    return context(node).getSocketFactory();
  }

  private SSLContext context(NodeId node) {
    Identity own = identity;
    return own.calling()
        .computeIfAbsent(
            node, _ -> context(own.key(), () -> security.get().validKeys(node), "Node " + node));
  }

  private static SSLEngine versioned(SSLEngine engine) {
    engine.setEnabledProtocols(new String[] {VERSION});
    engine.setEnabledCipherSuites(CIPHERS.toArray(String[]::new));
    return engine;
  }

  /** Returns the node whose key the peer has presented, if any. */
  public Optional<NodeId> caller(SSLSession session) {
    return shown(session).flatMap(security.get()::owner);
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
