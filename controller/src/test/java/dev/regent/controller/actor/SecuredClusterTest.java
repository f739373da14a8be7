package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.Damage;
import dev.regent.controller.TlsSamples;
import dev.regent.controller.actor.transport.OpenHandshakes;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.tls.RefusedKeyLog;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes that use TLS, and other clients of their ports. */
@Tag("process")
class SecuredClusterTest {
  private static final int PATIENCE_MILLIS = 20_000;
  private static final int GLANCE_MILLIS = 500;

  @TempDir Path directory;
  private final Map<NodeId, MemberKey> keys = new TreeMap<>();
  private final AtomicReference<ClusterSettings> latest = new AtomicReference<>();
  private final Set<KeyDigest> refused = ConcurrentHashMap.newKeySet();
  private ClusterSettings cluster;
  private LocalNodes nodes;

  @BeforeEach
  void makeKeys() {
    TreeMap<NodeId, KeyDigest> digests = new TreeMap<>();
    for (NodeId node : List.of(Clusters.A, Clusters.B, Clusters.W)) {
      keys.put(node, make(node));
      digests.put(node, key(node).digest());
    }
    cluster = Clusters.three(Optional.of(new ClusterSecurity(digests, new TreeMap<>())));
    nodes = new LocalNodes(directory, cluster, latest::get, node -> Optional.of(tls(node)));
    latest.set(cluster);
  }

  @AfterEach
  void stopAll() {
    nodes.close();
  }

  private MemberKey make(NodeId node) {
    try {
      Path file = directory.resolve(node + "-" + keys.size() + ".key");
      KeyMaker.make(file, node);
      return MemberKey.read(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MemberKey key(NodeId node) {
    return Optional.ofNullable(keys.get(node)).orElseThrow();
  }

  private MemberTls tls(NodeId node) {
    try {
      // Each node knows its own key, even if the others do not list it yet.
      Supplier<ClusterSecurity> security =
          () -> (node.equals(Clusters.W) ? cluster : latest.get()).security().orElseThrow();
      MemberTls tls = MemberTls.of(node, key(node), security, (who, shown) -> refused.add(shown));
      tls.rehearse();
      return tls;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theNodesAgreeAndAnotherVoterLeadsAfterTheLeaderIsGone() {
    nodes.startAll();
    LocalNodes.await(() -> nodes.areAllUp(Clusters.A));
    NodeId gone = nodes.leader().orElseThrow();
    nodes.stop(gone);
    LocalNodes.await(() -> nodes.leader().filter(leader -> !leader.equals(gone)).isPresent());

    nodes.start(gone);
    LocalNodes.await(() -> nodes.leader().isPresent());
  }

  @Test
  void aNodeIsLetInWhenTheOthersLearnItsKey() {
    nodes.startAll();
    LocalNodes.await(() -> nodes.areAllUp(Clusters.A));
    nodes.stop(Clusters.W);
    TreeMap<NodeId, KeyDigest> others = new TreeMap<>(cluster.security().orElseThrow().keys());
    others.put(Clusters.W, make(Clusters.W).digest());
    latest.set(secured(new ClusterSecurity(others, new TreeMap<>())));
    nodes.start(Clusters.W);
    LocalNodes.await(() -> refused.contains(key(Clusters.W).digest()));
    latest.set(cluster);
    LocalNodes.await(() -> nodes.leader().isPresent());
  }

  private ClusterSettings secured(ClusterSecurity security) {
    return new ClusterSettings(
        cluster.name(),
        cluster.nodes(),
        cluster.lease(),
        cluster.election(),
        cluster.databases(),
        Optional.of(security));
  }

  @Test
  void neitherPlaintextNorAForeignKeyGetsAnAnswer() throws Exception {
    nodes.start(Clusters.A);
    for (int port : AkkaConfig.peerPorts(cluster)) {
      Endpoint door = new Endpoint(cluster.node(Clusters.A).orElseThrow().host(), port);
      LocalNodes.await(() -> isListening(door));
      try (Socket plain = connect(door)) {
        plain.getOutputStream().write("AKKA\1".getBytes(StandardCharsets.US_ASCII));
        plain.getOutputStream().write(new byte[1024]);
        assertThat(isEnded(plain)).as("port %d", port).isTrue();
      }
      assertThatThrownBy(() -> shake(door, foreign(Clusters.B), PATIENCE_MILLIS))
          .isInstanceOf(IOException.class);
      shake(door, tls(Clusters.B).socketsTo(Clusters.A), GLANCE_MILLIS);
    }
  }

  @Test
  void unfinishedHandshakesAreBoundedAndKeepNoNodeOut() throws Exception {
    nodes.start(Clusters.A);
    for (int port : AkkaConfig.peerPorts(cluster)) {
      Endpoint door = new Endpoint(cluster.node(Clusters.A).orElseThrow().host(), port);
      LocalNodes.await(() -> isListening(door));
      List<Socket> idle = new ArrayList<>();
      try (Socket node =
          tls(Clusters.B)
              .socketsTo(Clusters.A)
              .createSocket(connect(door), door.host(), port, true)) {
        node.getOutputStream().write('A');
        assertThat(isStillOpen(node)).isTrue();
        for (int i = 0; i < 3 * OpenHandshakes.limit(3); i++) {
          idle.add(connect(door));
        }
        for (Socket oldest : idle.subList(0, OpenHandshakes.limit(3))) {
          assertThat(isEnded(oldest)).as("port %d", port).isTrue();
        }
        assertThat(isStillOpen(node)).isTrue();
        shake(door, tls(Clusters.W).socketsTo(Clusters.A), GLANCE_MILLIS);
      } finally {
        for (Socket one : idle) {
          one.close();
        }
      }
    }
  }

  private static boolean isStillOpen(Socket socket) throws IOException {
    socket.setSoTimeout(GLANCE_MILLIS);
    return !isEnded(socket);
  }

  @Test
  void noDamagedHandshakeStopsThePort() throws Exception {
    nodes.start(Clusters.A);
    Endpoint door = cluster.node(Clusters.A).orElseThrow().clusterEndpoint();
    LocalNodes.await(() -> isListening(door));
    List<String> hello = List.of(TlsSamples.clientHello());
    Damage damage = new Damage();
    for (int round = 0; round < 100; round++) {
      try (Socket stranger = connect(door)) {
        TlsSamples.exchange(stranger, damage.of(hello));
      }
    }
    shake(door, tls(Clusters.B).socketsTo(Clusters.A), GLANCE_MILLIS);
  }

  @Test
  void anAddressOfNoNodeGetsNoConnection() throws Exception {
    nodes.start(Clusters.A);
    Endpoint door = cluster.node(Clusters.A).orElseThrow().clusterEndpoint();
    LocalNodes.await(() -> isListening(door));
    LocalNodes.await(() -> !isListeningToStranger(door));
    assertThat(isListening(door)).isTrue();
  }

  private static boolean isListeningToStranger(Endpoint door) {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress("127.0.77.9", 0));
      socket.connect(new InetSocketAddress(door.host(), door.port()), GLANCE_MILLIS);
      return true;
    } catch (IOException dropped) {
      return false;
    }
  }

  @Test
  void aRemovedNodeCannotResumeAnEarlierTlsSession() throws Exception {
    nodes.start(Clusters.A);
    Endpoint door = cluster.node(Clusters.A).orElseThrow().clusterEndpoint();
    LocalNodes.await(() -> isListening(door));
    SSLSocketFactory remembering = tls(Clusters.W).socketsTo(Clusters.A);
    shake(door, remembering, GLANCE_MILLIS);

    TreeMap<NodeId, KeyDigest> others = new TreeMap<>(cluster.security().orElseThrow().keys());
    others.put(Clusters.W, new KeyDigest("0".repeat(64)));
    latest.set(secured(new ClusterSecurity(others, new TreeMap<>())));

    assertThatThrownBy(() -> shake(door, remembering, PATIENCE_MILLIS))
        .isInstanceOf(IOException.class);
  }

  /** Returns sockets with a key that only another cluster would list for this node. */
  private SSLSocketFactory foreign(NodeId node) throws IOException {
    MemberKey key = make(node);
    TreeMap<NodeId, KeyDigest> known = new TreeMap<>(cluster.security().orElseThrow().keys());
    known.put(node, key.digest());
    ClusterSecurity another = new ClusterSecurity(known, new TreeMap<>());
    return MemberTls.of(node, key, () -> another, new RefusedKeyLog()).socketsTo(Clusters.A);
  }

  /** Connects from a member's address, because other addresses are filtered earlier. */
  private static Socket connect(Endpoint door) throws IOException {
    Socket socket = new Socket(door.host(), door.port(), InetAddress.getByName("127.0.77.2"), 0);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  private static boolean isListening(Endpoint door) {
    try (Socket _ = connect(door)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  /** With TLS 1.3, a client learns only after the handshake that its key was refused. */
  private static void shake(Endpoint door, SSLSocketFactory keyed, int millis) throws IOException {
    try (Socket socket = keyed.createSocket(connect(door), door.host(), door.port(), true)) {
      socket.getOutputStream().write(1);
      socket.setSoTimeout(millis);
      if (socket.getInputStream().read() < 0) {
        throw new EOFException();
      }
    } catch (SocketTimeoutException taken) {
      // The server keeps the connection open and waits for more.
    }
  }

  /** Returns whether the server closes the connection, with or without a TLS alert. */
  private static boolean isEnded(Socket socket) throws IOException {
    try {
      return socket.getInputStream().readAllBytes().length < 100;
    } catch (SocketTimeoutException listensStill) {
      return false;
    } catch (SocketException reset) {
      return true;
    }
  }
}
