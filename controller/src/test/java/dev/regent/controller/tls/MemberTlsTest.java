package dev.regent.controller.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberTlsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  private static final List<String> REFUSED = new ArrayList<>();

  @TempDir static Path directory;
  private static MemberKey keyOfA;
  private static MemberKey keyOfB;
  private static MemberKey foreign;
  private static ClusterSecurity cluster;

  @BeforeAll
  static void makeKeys() throws IOException {
    keyOfA = make("a");
    keyOfB = make("b");
    foreign = make("foreign");
    cluster =
        new ClusterSecurity(
            new TreeMap<>(Map.of(A, keyOfA.digest(), B, keyOfB.digest())), new TreeMap<>());
  }

  private static MemberKey make(String name) throws IOException {
    Path file = directory.resolve(name);
    KeyMaker.make(file, new NodeId(name));
    return MemberKey.read(file);
  }

  private static MemberTls tls(NodeId self, MemberKey key, ClusterSecurity cluster)
      throws IOException {
    return MemberTls.of(self, key, () -> cluster, (who, shown) -> REFUSED.add(who + " " + shown));
  }

  /** Returns the TLS setup of another cluster, which lists this key for the node. */
  private static MemberTls with(NodeId self, MemberKey key) throws IOException {
    TreeMap<NodeId, KeyDigest> keys = new TreeMap<>(cluster.keys());
    keys.put(self, key.digest());
    return tls(self, key, new ClusterSecurity(keys, new TreeMap<>()));
  }

  @Test
  void twoNodesKnowEachOther() throws IOException {
    MemberTls a = tls(A, keyOfA, cluster);
    MemberTls b = tls(B, keyOfB, cluster);
    SSLEngine client = a.calling(B);
    SSLEngine server = b.called();
    Handshake.between(client, server);
    assertThat(b.caller(server.getSession())).contains(A);
    assertThat(a.caller(client.getSession())).contains(B);
    assertThat(server.getSession().getProtocol()).isEqualTo("TLSv1.3");
  }

  @Test
  void anExclusionClosesASilentConnection() throws Exception {
    AtomicReference<ClusterSecurity> keys = new AtomicReference<>(cluster);
    MemberTls b = MemberTls.of(B, keyOfB, keys::get, (_, _) -> {});
    InetAddress here = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = new ServerSocket(0, 1, here);
        SSLSocket client =
            (SSLSocket)
                tls(A, keyOfA, cluster).socketsTo(B).createSocket(here, listener.getLocalPort());
        Socket accepted = listener.accept()) {
      FutureTask<SSLSocket> secured = new FutureTask<>(() -> b.calledOn(accepted));
      Thread.startVirtualThread(secured);
      client.startHandshake();
      secured.get();
      b.closeRevoked();
      assertThat(accepted.isClosed()).isFalse();

      KeyDigest none = ClusterSecurity.inPlaceOf(keyOfA.digest());
      keys.set(
          new ClusterSecurity(new TreeMap<>(Map.of(A, none, B, keyOfB.digest())), new TreeMap<>()));
      b.closeRevoked();

      assertThat(accepted.isClosed()).isTrue();
    }
  }

  @Test
  void aPeerWithAForeignKeyIsRefused() throws IOException {
    MemberTls stranger = with(A, foreign);
    MemberTls b = tls(B, keyOfB, cluster);
    assertThatThrownBy(() -> Handshake.between(stranger.calling(B), b.called()))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining("the key " + foreign.digest());
    assertThat(REFUSED).contains("An unknown peer " + foreign.digest());
  }

  @Test
  void aWrongClockDoesNotPreventAConnection() throws Exception {
    MemberKey ended = ofTheYear2001();
    assertThatThrownBy(() -> ended.certificate().checkValidity())
        .isInstanceOf(CertificateExpiredException.class);
    ClusterSecurity old =
        new ClusterSecurity(
            new TreeMap<>(Map.of(A, ended.digest(), B, keyOfB.digest())), new TreeMap<>());
    SSLEngine server = tls(B, keyOfB, old).called();
    Handshake.between(tls(A, ended, old).calling(B), server);
    assertThat(tls(B, keyOfB, old).caller(server.getSession())).contains(A);
  }

  /**
   * Returns a key with an expired certificate. Every certificate looks so to a machine whose clock
   * is far ahead.
   */
  private static MemberKey ofTheYear2001() throws Exception {
    Path store = directory.resolve("2001");
    Process keytool =
        new ProcessBuilder(
                (System.getProperty("java.home")
                        + "/bin/keytool -genkeypair -alias a -keyalg EC -groupname secp256r1"
                        + " -dname CN=a -startdate 2001/01/01 -validity 1 -storetype PKCS12"
                        + " -storepass changeit -keystore "
                        + store)
                    .split(" ", -1))
            .inheritIO()
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
    return new MemberKey(
        (PrivateKey) keys.getKey("a", "changeit".toCharArray()),
        (X509Certificate) keys.getCertificate("a"));
  }

  @Test
  void aNodeDoesNotSpeakForAnother() throws IOException {
    MemberTls a = tls(A, keyOfA, cluster);
    assertThatThrownBy(() -> Handshake.between(a.calling(B), a.called()))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining("the key " + keyOfA.digest());
    assertThat(REFUSED).contains("Node b " + keyOfA.digest());
  }

  @Test
  void aNodeRefusesItsOwnKeyIfAnotherIsListed() {
    assertThatThrownBy(() -> tls(A, keyOfB, cluster))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(keyOfA.digest().hex())
        .hasMessageContaining(keyOfB.digest().hex());
  }

  @Test
  void aKeyIsPrivateIsKeptAndIsNeverPrinted() throws IOException {
    Path file = directory.resolve("a");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    KeyMaker.make(file, A);
    assertThat(MemberKey.read(file).digest()).isEqualTo(keyOfA.digest());
    assertThat(keyOfA.toString()).isEqualTo("MemberKey[" + keyOfA.digest() + "]");
    assertThat(keyOfA.certificate().getNotBefore()).isEqualTo("1970-01-01T00:00:00Z");
    assertThat(keyOfA.certificate().getNotAfter()).isAfter("9999-01-01T00:00:00Z");
  }

  @Test
  void theErrorForAnInvalidKeyFileSaysWhatToDo() throws IOException {
    assertThatThrownBy(() -> MemberKey.read(directory.resolve("none")))
        .hasMessageContaining("regent key");
    Path damaged = Files.writeString(directory.resolve("damaged"), "no key");
    assertThatThrownBy(() -> MemberKey.read(damaged)).hasMessageContaining("damaged");
  }

  @Test
  void revokingAKeyEndsOnlyTheConnectionsThatUseIt() throws IOException {
    var security =
        new AtomicReference<>(
            new ClusterSecurity(
                cluster.keys(),
                cluster.tokens(),
                cluster.clients(),
                cluster.postgresTls(),
                new TreeMap<>(Map.of(B, foreign.digest()))));
    MemberTls a = MemberTls.of(A, keyOfA, security::get, (_, _) -> {});
    MemberTls b = MemberTls.of(B, keyOfB, security::get, (_, _) -> {});
    SSLEngine withOldKey = a.called();
    Handshake.between(b.calling(A), withOldKey);
    b.use(foreign);
    SSLEngine withNewKey = a.called();
    Handshake.between(b.calling(A), withNewKey);

    security.set(
        new ClusterSecurity(
            new TreeMap<>(Map.of(A, keyOfA.digest(), B, foreign.digest())), cluster.tokens()));
    a.closeRevoked();

    assertThat(withOldKey.isInboundDone()).isTrue();
    assertThat(withNewKey.isInboundDone()).isFalse();
  }
}
